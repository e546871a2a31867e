using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Decisions;

/// <summary>
/// A compact, frozen encoding of a decision that contains its headers only once: first the headers, and then
/// the length-prefixed parts between their copies. So servers need not know where events and messages keep
/// headers.
/// </summary>
internal static class RepeatedHeaders
{
    /// <summary>The size limit of the packed form, in which each part has a length prefix.</summary>
    public const int PackedBytesMax = JournalLimits.WriteBytesMax + JournalLimits.ChunkBytesMax;

    public static byte[] Pack(ReadOnlySpan<byte> decision, ReadOnlySpan<byte> headers)
    {
        using var fields = new Packer();
        fields.Bytes(headers);
        foreach (var part in decision.Split(headers)) fields.Bytes(decision[part]);
        return fields.ToArray();
    }

    /// <exception cref="InvalidDataException">
    /// The bytes are damaged, or the decision is too large.
    /// </exception>
    public static (byte[] Decision, byte[] Headers) Unpack(ReadOnlySpan<byte> packed)
    {
        var fields = new Unpacker(packed);
        var headers = fields.Bytes();
        var length = -(long)headers.Length;
        for (var parts = fields; parts.HasMore;) length += headers.Length + parts.Bytes().Length;
        if (headers.IsEmpty || length is < 0 or > PackedBytesMax + JournalLimits.HeaderCopiesBytesMax)
            throw new InvalidDataException("a large decision has no headers, or a size out of range");

        var decision = new byte[length];
        for (var at = 0; ; at += headers.Length)
        {
            var part = fields.Bytes();
            part.CopyTo(decision.AsSpan(at));
            at += part.Length;
            if (!fields.HasMore) return (decision, headers.ToArray());

            headers.CopyTo(decision.AsSpan(at));
        }
    }
}
