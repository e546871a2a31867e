using System.Buffers.Binary;

namespace RaftAkka.Protocol.Entries;

/// <summary>
/// The payload of an entry of kind <see cref="EntryKind.Digest"/>: the state that a majority had after an
/// earlier entry. Numbers are little-endian:
/// <code>
/// "RaftDig1"
/// i64       term of that entry
/// i64       its index
/// 16 bytes  hash of the name of the digest's format
/// 16 bytes  hash of the state
/// </code>
/// </summary>
/// <param name="Of">The last entry in the state.</param>
/// <param name="Format">As <c>Digest.Format</c>.</param>
/// <param name="Hash">As <c>Digest.Hash</c>.</param>
internal sealed record LoggedDigest(EntryId Of, string Format, string Hash)
{
    private const int TermAt = 8;
    private const int IndexAt = 16;
    private const int FormatAt = 24;
    private const int HashAt = 40;
    private const int Bytes = 56;

    private static ReadOnlySpan<byte> Magic => "RaftDig1"u8;

    /// <returns>Null for any other payload, such as the queries of an old log, or a later layout.</returns>
    public static LoggedDigest? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Bytes || !bytes.StartsWith(Magic)) return null;

        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[TermAt..]);
        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[IndexAt..]);
        if (term < 1 || index < 1) return null;

        return new LoggedDigest(
            new EntryId(new Term(term), new LogIndex(index)),
            Convert.ToHexStringLower(bytes[FormatAt..HashAt]), Convert.ToHexStringLower(bytes[HashAt..]));
    }

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(TermAt), Of.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(IndexAt), Of.Index.Value);
        Convert.FromHexString(Format).CopyTo(bytes, FormatAt);
        Convert.FromHexString(Hash).CopyTo(bytes, HashAt);
        return bytes;
    }
}
