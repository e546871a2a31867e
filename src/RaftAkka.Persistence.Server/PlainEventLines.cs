using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Mending;
using RaftAkka.Persistence.Moving;
using RaftAkka.Settings;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>Formats the lines of one run of <c>events --plain-json</c>.</summary>
internal sealed class PlainEventLines(ToolConsole console)
{
    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private bool _hasWarned;

    public string Format(RawEvent stored)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, Options))
        {
            json.WriteStartObject();
            WriteHeader(json, stored);
            WritePayload(json, stored);
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(JsonText.EscapeInvisible(line.WrittenSpan.ToArray()));
    }

    private static void WriteHeader(Utf8JsonWriter json, RawEvent stored)
    {
        json.WriteNumber("offset", stored.Offset);
        json.WriteString("persistenceId", stored.PersistenceId);
        json.WriteNumber("sequenceNr", stored.SequenceNr);
        json.WriteString("timestamp", stored.Timestamp);
        if (stored.CommandId is { } commandId) json.WriteString("commandId", commandId);
        if (stored.Headers is { } headers)
        {
            json.WriteStartObject("headers");
            foreach (var (name, value) in headers) json.WriteString(name, value);
            json.WriteEndObject();
        }

        json.WriteStartArray("tags");
        foreach (var tag in stored.Tags.Order(StringComparer.Ordinal)) json.WriteStringValue(tag);
        json.WriteEndArray();

        var type = StoredType.Of(stored.SerializerId, stored.Manifest, stored.Payload);
        json.WriteNumber("serializerId", type.Serializer);
        json.WriteString("manifest", type.Name);
    }

    private void WritePayload(Utf8JsonWriter json, RawEvent stored)
    {
        try
        {
            var plain = EventJson.Read(stored.SerializerId, stored.Payload);
            json.WritePropertyName("event");
            plain.WriteTo(json);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            json.WriteString("problem", e.Message);
            json.WriteBase64String("payload", stored.Payload);
            WarnOnce(stored);
        }
    }

    // A script that only takes "event" would not notice the other lines.
    private void WarnOnce(RawEvent stored)
    {
        if (_hasWarned) return;

        _hasWarned = true;
        console.Warn([$"{stored} has no plain JSON. Each such line has \"problem\" in place of \"event\"."]);
    }
}
