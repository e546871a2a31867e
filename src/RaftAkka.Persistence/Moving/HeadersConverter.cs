using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Persistence.Moving;

/// <summary>The headers in a line of an export: an object whose values are texts.</summary>
internal sealed class HeadersConverter : JsonConverter<EventHeaders>
{
    public override EventHeaders Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var all = JsonSerializer.Deserialize<Dictionary<string, string>>(ref reader, options)!;
        return all.ContainsKey("") || all.ContainsValue(null!)
            ? throw new JsonException("a header lacks its name or its value")
            : new EventHeaders(all);
    }

    public override void Write(Utf8JsonWriter writer, EventHeaders value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        foreach (var (name, text) in value) writer.WriteString(name, text);
        writer.WriteEndObject();
    }
}
