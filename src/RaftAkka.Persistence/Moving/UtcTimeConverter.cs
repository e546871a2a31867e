using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// Converts an exported timestamp that the journal stores in UTC. The input may have any UTC offset.
/// </summary>
internal sealed class UtcTimeConverter : JsonConverter<DateTime>
{
    public override DateTime Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TryGetDateTime(out var time) && time.Kind != DateTimeKind.Unspecified
            ? reader.GetDateTimeOffset().UtcDateTime
            : throw new JsonException(
                "a time must be ISO 8601 with its zone, as in 2026-03-01T12:00:00Z or "
                + "2026-03-01T13:00:00+01:00");

    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);
}
