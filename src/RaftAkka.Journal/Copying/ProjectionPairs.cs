using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>Projection state in a journal export, as raw key-value pairs.</summary>
internal static class ProjectionPairs
{
    /// <summary>Answers the query. The page refers to the buffer <paramref name="items"/>.</summary>
    /// <remarks>
    /// An erased event is returned with an empty value, which <see cref="RefuseErased"/> detects.
    /// </remarks>
    public static PairPage Read(ExportProjections query, IStateReader view, Packer items)
    {
        var after = query.After.Span;
        using var pairs = view.Scan(after is [(byte)'P', ..] ? [.. after, 0] : "P"u8, "Q"u8);
        while (items.Length < Page.BytesMax && pairs.MoveNext())
        {
            var isErased = ProjectionFeed.Owns(pairs.Key) && IsErased(pairs.Key, pairs.Value, view);
            items.Bytes(pairs.Key).Bytes(isErased ? [] : pairs.Value);
        }

        return new PairPage(items.WrittenMemory);
    }

    /// <exception cref="InvalidOperationException">The page withholds an erased event.</exception>
    public static PairPage RefuseErased(PairPage page)
    {
        var (key, _) = page.ReadPairs().Find(pair => ProjectionFeed.Owns(pair.Key) && pair.Value is []);
        if (key is null) return page;

        var name = Encoding.UTF8.GetString(ViewKeys.Split(key).Name);
        throw new InvalidOperationException(
            $"The projection '{name}' has yet to handle erased events, which no export may have. Let an "
            + $"instance run it, after 'raftakka-journal projections resume {name}' if it is paused, and "
            + $"export again. If it is gone for good, run 'raftakka-journal projections remove {name}'.");
    }

    /// <summary>Whether the page needs feature level 7. Servers below that level reject it.</summary>
    public static bool NeedsCatalog(PairPage page) => page.ReadPairs().Exists(pair => NeedsCatalog(pair.Key));

    public static bool NeedsCatalog(byte[] key) =>
        ProjectionFeed.Owns(key) || key is [(byte)'P', (byte)'e', ..];

    /// <exception cref="InvalidDataException">A pair is incomplete, or is not projection state.</exception>
    public static void Check(PairPage page)
    {
        foreach (var (key, value) in page.ReadPairs())
            if (key is [(byte)'P', (byte)'t', ..]) Amounts.Read(value);
            else if (key is [(byte)'P', (byte)'p', ..]) CheckRecord(key.AsSpan(2), value);
            else if (ProjectionFeed.Owns(key)) CheckItem(key, value);
            else if (key is [(byte)'P', (byte)'e']) new Unpacker(value).Number(Gaps.Limit);
            else if (key is [(byte)'P', (byte)'e', ..]) HandledHistory.Check(key.AsSpan(2), value);
            else if (key is not [(byte)'P', (byte)'s', ..])
                throw new InvalidDataException("a key is not of a projection");
    }

    private static bool IsErased(ReadOnlySpan<byte> key, ReadOnlySpan<byte> record, IStateReader view) =>
        !EventFields.OfRecord(record, out var id).IsNotice
        && (IdRecord.Find(view, id) is null || EraseMarks.OffsetOf(view, id) >= Keys.Position(key));

    private static void CheckItem(byte[] key, byte[] value)
    {
        var (name, offset) = ViewKeys.Split(key);
        if (!ProjectionRecord.IsName(name) || offset.Length != sizeof(long) || Keys.Position(key) <= 0
            || EventFields.OfRecord(value, out _).IsNotice != key.StartsWith(Keys.NoticesFor(name)))
            throw new InvalidDataException("a projection has an invalid deleted event or notice");
    }

    // The record's counts must have room to grow, or a server could later fail to decode it.
    private static void CheckRecord(ReadOnlySpan<byte> name, byte[] value)
    {
        if (!ProjectionRecord.IsName(name)
            || ProjectionRecord.Decode(value) is { Skipped: > Gaps.Limit } or { Deleted: > Gaps.Limit })
            throw new InvalidDataException("a projection has an invalid name or count");
    }
}
