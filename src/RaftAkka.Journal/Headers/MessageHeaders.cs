using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Headers;

/// <summary>
/// The frozen encoding of a stored message with headers: a marker, the headers, and then the plain message.
/// So servers, claims and lists carry the headers as a part of the message.
/// </summary>
internal static class MessageHeaders
{
    // The id 4715 of the aggregates' own serializer, and a manifest of 13 bytes. Release 0.7.0 takes them for
    // the message's serializer id and manifest, logs a failure with that manifest, and leaves the message
    // pending.
    private static readonly byte[] Mark = [0xEB, 0x24, 13, .. "0.8.0 headers"u8];

    /// <param name="headers">What <c>HeaderCodec</c> has written.</param>
    /// <param name="message">The message without headers.</param>
    public static byte[] Join(ReadOnlySpan<byte> headers, byte[] message)
    {
        if (headers.IsEmpty) return message;

        using var fields = new Packer();
        return fields.Raw(Mark).Bytes(headers).Raw(message).ToArray();
    }

    /// <summary>Returns the message without its headers.</summary>
    /// <exception cref="InvalidDataException">The headers are incomplete.</exception>
    public static ReadOnlySpan<byte> Split(ReadOnlySpan<byte> stored, out ReadOnlySpan<byte> headers)
    {
        headers = [];
        if (!stored.StartsWith(Mark)) return stored;

        var fields = new Unpacker(stored[Mark.Length..]);
        headers = fields.Bytes();
        return fields.Rest;
    }
}
