using System.Buffers.Binary;

namespace RaftAkka.Protocol.Entries;

/// <summary>
/// The hash of one member (field or property) across all command results in a range of entries.
/// </summary>
internal readonly record struct ResultHash(LogIndex First, LogIndex Last, uint Member, uint Hash);

/// <summary>
/// The payload of an entry of kind <see cref="EntryKind.Digest"/>: the state that a majority had after an
/// earlier entry, and the results since the previous digest. Numbers are little-endian:
/// <code>
/// "RaftDig1"
/// i64       term of that entry
/// i64       its index
/// 16 bytes  hash of the name of the digest's format
/// 16 bytes  hash of the state
/// for each hash of results:
///   u32     distance of the range's first entry from that entry
///   u32     distance of its last entry
///   u32     member
///   u32     hash
/// </code>
/// </summary>
/// <param name="Of">The last entry in the state.</param>
/// <param name="Format">As <c>Digest.Format</c>, or <see cref="NoState"/>.</param>
/// <param name="Hash">As <c>Digest.Hash</c>, or <see cref="NoState"/>.</param>
/// <param name="Results">The hashes of results, up to that entry.</param>
internal sealed record LoggedDigest(EntryId Of, string Format, string Hash, IReadOnlyList<ResultHash> Results)
{
    /// <summary>The format and the hash in a digest that has only results.</summary>
    public const string NoState = "00000000000000000000000000000000";

    public const int ResultBytes = 16;

    private const int TermAt = 8;
    private const int IndexAt = 16;
    private const int FormatAt = 24;
    private const int HashAt = 40;
    private const int ResultsAt = 56;

    private static ReadOnlySpan<byte> Magic => "RaftDig1"u8;

    /// <returns>Null for any other payload, such as the queries of an old log, or a later layout.</returns>
    public static LoggedDigest? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < ResultsAt || (bytes.Length - ResultsAt) % ResultBytes != 0) return null;

        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[TermAt..]);
        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[IndexAt..]);
        if (!bytes.StartsWith(Magic) || term < 1 || index < 1) return null;

        List<ResultHash> results = [];
        for (var rest = bytes[ResultsAt..]; !rest.IsEmpty; rest = rest[ResultBytes..])
            results.Add(new ResultHash(
                First: new LogIndex(index - BinaryPrimitives.ReadUInt32LittleEndian(rest)),
                Last: new LogIndex(index - BinaryPrimitives.ReadUInt32LittleEndian(rest[4..])),
                Member: BinaryPrimitives.ReadUInt32LittleEndian(rest[8..]),
                Hash: BinaryPrimitives.ReadUInt32LittleEndian(rest[12..])));
        return new LoggedDigest(
            new EntryId(new Term(term), new LogIndex(index)),
            Convert.ToHexStringLower(bytes[FormatAt..HashAt]),
            Convert.ToHexStringLower(bytes[HashAt..ResultsAt]), results);
    }

    public byte[] Encode()
    {
        var bytes = new byte[ResultsAt + (Results.Count * ResultBytes)];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(TermAt), Of.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(IndexAt), Of.Index.Value);
        Convert.FromHexString(Format).CopyTo(bytes, FormatAt);
        Convert.FromHexString(Hash).CopyTo(bytes, HashAt);
        var rest = bytes.AsSpan(ResultsAt);
        foreach (var result in Results)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(rest, (uint)(Of.Index - result.First));
            BinaryPrimitives.WriteUInt32LittleEndian(rest[4..], (uint)(Of.Index - result.Last));
            BinaryPrimitives.WriteUInt32LittleEndian(rest[8..], result.Member);
            BinaryPrimitives.WriteUInt32LittleEndian(rest[12..], result.Hash);
            rest = rest[ResultBytes..];
        }

        return bytes;
    }
}
