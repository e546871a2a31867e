using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// Converts a snapshot's timestamp in an export. A timestamp with a time zone becomes UTC, so that the
/// importing machine's zone does not matter. A timestamp without one stays as it is.
/// </summary>
internal sealed class SnapshotTimeConverter : JsonConverter<DateTime>
{
    public override DateTime Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDateTime() is { Kind: DateTimeKind.Unspecified } time
            ? time
            : reader.GetDateTimeOffset().UtcDateTime;

    // Write local times as UTC too, because JournalCopy compares the JSON of the source and the target.
    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Kind == DateTimeKind.Local ? value.ToUniversalTime() : value);
}
