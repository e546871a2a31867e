using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// A snapshot's time in a line of an export. One with a zone becomes UTC, so that the zone of the importing
/// machine does not matter. One without a zone stays as it is.
/// </summary>
internal sealed class SnapshotTimeConverter : JsonConverter<DateTime>
{
    public override DateTime Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDateTime() is { Kind: DateTimeKind.Unspecified } time
            ? time
            : reader.GetDateTimeOffset().UtcDateTime;

    // A copy compares the lines of its source and its target.
    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.Kind == DateTimeKind.Local ? value.ToUniversalTime() : value);
}
