using Akka.Serialization;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>A snapshot that is loaded, but not deserialized.</summary>
/// <param name="content">The serializer's id, the manifest, and the payload.</param>
/// <param name="payloads">The serializers of its store.</param>
internal sealed class UnreadSnapshot(ReadOnlyMemory<byte> content, Payloads payloads)
{
    /// <summary>The state's bytes.</summary>
    public ReadOnlyMemory<byte> Payload
    {
        get
        {
            var fields = new Unpacker(content.Span);
            fields.SignedNumber();
            fields.Bytes();
            return fields.RestOf(content);
        }
    }

    /// <summary>Deserializes it, and throws whatever the serializer throws.</summary>
    public object Read()
    {
        var manifest = default(RepeatedText);
        return payloads.Read(new Unpacker(content.Span), ref manifest);
    }

    /// <summary>
    /// Deserializes a typed value or Akka's JSON as the given class, whatever class name is stored.
    /// </summary>
    public object ReadAs(Type type)
    {
        var fields = new Unpacker(content.Span);
        var stored = StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest);
        return payloads.OldClasses.Read(type, stored.Serializer, stored.Name, fields.Rest.ToArray());
    }

    /// <summary>Writes and reads another state with this snapshot's serializer.</summary>
    public (Serializer Serializer, byte[] Bytes, object Copy) RoundTrip(object state) =>
        payloads.RoundTrip(state, (int)new Unpacker(content.Span).SignedNumber());
}
