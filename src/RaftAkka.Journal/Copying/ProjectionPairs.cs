using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>The state of projections in a copy: their keys and values, as they are stored.</summary>
internal static class ProjectionPairs
{
    /// <summary>Answers the query. The page refers to the buffer <paramref name="items"/>.</summary>
    public static PairPage Read(ExportProjections query, IStateReader view, Packer items)
    {
        var after = query.After.Span;
        using var pairs = view.Scan(after is [(byte)'P', ..] ? [.. after, 0] : "P"u8, "Q"u8);
        while (items.Length < Page.BytesMax && pairs.MoveNext()) items.Bytes(pairs.Key).Bytes(pairs.Value);
        return new PairPage(items.WrittenMemory);
    }

    /// <exception cref="InvalidDataException">A pair is incomplete, or not of a projection.</exception>
    public static void Check(PairPage page)
    {
        foreach (var (key, value) in page.ReadPairs())
            if (key is [(byte)'P', (byte)'t', ..]) Amounts.Read(value);
            else if (key is [(byte)'P', (byte)'p', ..]) CheckRecord(key.AsSpan(2), value);
            else if (key is not [(byte)'P', (byte)'s', ..])
                throw new InvalidDataException("a key is not of a projection");
    }

    // Its counts must have room to grow, or a server could not read the record again.
    private static void CheckRecord(ReadOnlySpan<byte> name, byte[] value)
    {
        if (!ProjectionRecord.IsName(name)
            || ProjectionRecord.Decode(value) is { Skipped: > Gaps.Limit } or { Deleted: > Gaps.Limit })
            throw new InvalidDataException("a projection has an invalid name or count");
    }
}
