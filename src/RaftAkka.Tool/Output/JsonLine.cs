using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Output;

/// <summary>Writes JSON documents, one on each line. Nodes need no reflection in the native build.</summary>
internal static class JsonLine
{
    /// <summary>The output is not part of a web page, so letters need no escaping.</summary>
    public static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static ReadOnlySpan<byte> Of(JsonObject document)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, Options)) document.WriteTo(json);
        line.Write("\n"u8);
        return JsonText.EscapeInvisible(line.WrittenSpan.ToArray());
    }

    public static JsonArray ToJson<T>(this IEnumerable<T> items, Func<T, JsonNode?> convert) =>
        [.. items.Select(convert)];

    /// <summary>Appends a field, also a null.</summary>
    public static JsonObject With(this JsonObject json, string name, JsonNode? value)
    {
        json[name] = value;
        return json;
    }

    /// <summary>Appends a field, unless it is null.</summary>
    public static JsonObject WithKnown(this JsonObject json, string name, JsonNode? value) =>
        value is null ? json : json.With(name, value);

    /// <summary>Appends a key or a value: as text if it is valid UTF-8, otherwise in base 64.</summary>
    public static JsonObject WithBytes(this JsonObject json, string name, ReadOnlyMemory<byte> bytes) =>
        Readable.Text(bytes.Span) is { } text
            ? json.With(name, text)
            : json.With(name + "Base64", Convert.ToBase64String(bytes.Span));
}
