namespace RaftAkka.Inbound;

/// <summary>A serialized message in Akka's envelope, with its serializer and manifest.</summary>
internal readonly ref struct Payload
{
    // The ids of serializers, which are part of Akka's wire format.
    public const int Selections = 6;
    public const int RaftMessages = 4711;
    private const int Miscellaneous = 16;

    /// <summary>The serialized message.</summary>
    public ReadOnlySpan<byte> Message { get; private init; }

    /// <summary>The id of the message's serializer.</summary>
    public int Serializer { get; private init; }

    /// <summary>The manifest, which tells the serializer the message's type.</summary>
    public ReadOnlySpan<byte> Manifest { get; private init; }

    /// <summary>
    /// Whether it is the <c>Identify</c> with which servers keep connections open, or its answer. That one is empty, so
    /// Akka deserializes no content.
    /// </summary>
    public bool IsKeepAlive => Serializer == Miscellaneous
        && ((Manifest.SequenceEqual("ID"u8) && Message.IsEmpty) || (Manifest.SequenceEqual("AID"u8) && IsIdentityOfNothing(Message)));

    /// <summary>Reads the envelope's fields; false if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out Payload payload)
    {
        ReadOnlySpan<byte> message = default, manifest = default;
        var serializer = 0UL;
        var fields = new ProtoFields(bytes);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case 1: message = fields.ReadBytes(); break;
                case 2: serializer = fields.ReadVarint(); break;
                case 3: manifest = fields.ReadBytes(); break;
            }
        }

        payload = new Payload { Message = message, Serializer = unchecked((int)serializer), Manifest = manifest };
        return !fields.IsMalformed;
    }

    /// <summary>Reads the message inside a selection; false if it is malformed.</summary>
    public static bool TryReadSelected(ReadOnlySpan<byte> selection, out Payload payload)
    {
        ReadOnlySpan<byte> message = default;
        var fields = new ProtoFields(selection) { Repeated = 2 };
        while (fields.Next())
            if (fields.Field == 1) message = fields.ReadBytes();
        return TryRead(message, out payload) && !fields.IsMalformed;
    }

    /// <summary>Whether an <c>ActorIdentity</c> answers an <c>Identify</c> without a message id.</summary>
    private static bool IsIdentityOfNothing(ReadOnlySpan<byte> identity)
    {
        ReadOnlySpan<byte> question = default;
        var fields = new ProtoFields(identity);
        while (fields.Next())
            if (fields.Field == 1) question = fields.ReadBytes();
        return !fields.IsMalformed && TryRead(question, out var inside) && inside is { Serializer: 0, Message.IsEmpty: true };
    }
}
