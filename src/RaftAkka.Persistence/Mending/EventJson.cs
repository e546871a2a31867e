using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;

namespace RaftAkka.Persistence.Mending;

/// <summary>Reads a stored event as plain JSON, for event menders and the journal's tool.</summary>
internal static class EventJson
{
    /// <exception cref="JsonException">The bytes are invalid, or the result is too large.</exception>
    /// <exception cref="NotSupportedException">The serializer's format is unknown.</exception>
    public static JsonNode Read(int serializer, ReadOnlyMemory<byte> bytes)
    {
        var json = serializer switch
        {
            TypedValueSerializer.Id => UntypedReader.ReadTypedValue(bytes),
            KnownSerializers.AkkaJson => UntypedReader.ReadJson(bytes),
            _ => throw KnownSerializers.Unknown(serializer),
        };
        return json ?? throw new JsonException("The bytes hold null.");
    }
}
