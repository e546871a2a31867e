using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Reads a stored message as plain JSON, without its classes.</summary>
internal static class UntypedReader
{
    /// <summary>How deep the bytes and the result may nest.</summary>
    public static readonly int DepthMax = FieldFormat.DepthMax(ValueRole.Message);

    /// <summary>Reads a typed value in either format.</summary>
    /// <exception cref="JsonException">The bytes are no such value, or the result is too large.</exception>
    public static JsonNode? ReadTypedValue(ReadOnlyMemory<byte> bytes) =>
        bytes.Span.StartsWith(FieldFormat.Mark)
            ? Read(bytes[FieldFormat.Mark.Length..], new UntypedFields().Read)
            : ReadJson(bytes);

    /// <summary>Reads JSON as it is. No name has a meaning, because it may be a dictionary's key.</summary>
    /// <exception cref="JsonException">The bytes are no JSON, or nest too deeply.</exception>
    public static JsonNode? ReadJson(ReadOnlyMemory<byte> bytes) => Read(bytes, Copy);

    /// <summary>Decodes every text now. <c>JsonNode.Parse</c> reports a damaged one at its use.</summary>
    public static JsonNode? Copy(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => new JsonObject(
            json.EnumerateObject().Select(one => KeyValuePair.Create(one.Name, Copy(one.Value)))),
        JsonValueKind.Array => new JsonArray([.. json.EnumerateArray().Select(Copy)]),
        JsonValueKind.String => CopyText(json),
        _ => JsonValue.Create(json),
    };

    // A node of the element converts to a Guid or a time on request, and a node of the string would not.
    private static JsonValue? CopyText(JsonElement text)
    {
        _ = text.GetString();
        return JsonValue.Create(text);
    }

    private static JsonNode? Read(ReadOnlyMemory<byte> bytes, Func<JsonElement, JsonNode?> read)
    {
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = DepthMax, AllowDuplicateProperties = false };
            return read(JsonElement.Parse(bytes.Span, options));
        }
        catch (Exception e) when (e is InvalidOperationException or FormatException)
        {
            // JsonElement throws these for a token of another kind, invalid UTF-8, or a number out of range.
            throw new JsonException($"The bytes do not have the stored format: {e.Message}", e);
        }
    }
}
