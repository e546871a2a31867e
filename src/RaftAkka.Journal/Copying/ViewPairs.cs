using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>
/// View state in a journal export: holds, skips, kept events, and the locations of view files, which a purge
/// needs. An import gives each hold a new token, so every view file is rebuilt and needs no erase notices.
/// </summary>
internal sealed class ViewPairs(
    IStateWriter state, Counters counters, ImportLock closed, HoldTable holds, KeptEvents kept)
{
    /// <summary>Answers the query. The page refers to the buffer <paramref name="items"/>.</summary>
    /// <exception cref="InvalidDataException">The export would contain events of an erased id.</exception>
    public static PairPage Read(ExportViews query, IStateReader state, Packer items)
    {
        if (KeptEvents.HasUnfinishedErase(state))
            throw new InvalidDataException("an erase is unfinished: finish it with 'raftakka-journal purge'");

        var after = query.After.Span;
        var from = after.SequenceCompareTo(ViewKeys.Copies) > 0 ? [.. after, 0] : ViewKeys.Copies;
        using var pairs = state.Scan(from, ViewKeys.EndOf(ViewKeys.Kept));
        while (items.Length < Page.BytesMax && pairs.MoveNext())
            items.Bytes(pairs.Key).Bytes(Exported(pairs.Key, pairs.Value));
        return new PairPage(items.WrittenMemory);
    }

    /// <exception cref="InvalidDataException">A pair is incomplete, or is not view state.</exception>
    public static void Check(PairPage page)
    {
        foreach (var (key, value) in page.ReadPairs())
            if (!IsValid(key, value)) throw new InvalidDataException("a key is not of a view");
    }

    /// <summary>Whether the page has skips. Servers below feature level 7 reject such a page.</summary>
    public static bool HasSkips(PairPage page) => page.ReadPairs().Exists(pair => IsSkip(pair.Key));

    public JournalReply Import(ImportViews import)
    {
        var pairs = import.Pairs.ReadPairs();
        var offsets = pairs.Where(pair => IsKept(pair.Key) || IsSkip(pair.Key))
            .Select(pair => Keys.Position(pair.Key));
        if (!closed.IsHeld || offsets.Any(offset => offset > counters.LastOffset)) return new NotImporting();

        foreach (var (key, value) in pairs)
            if (IsHold(key)) PutHold(NamedHold.Decode(key, value), import.Token);
            else if (IsKept(key)) kept.Put(Keys.Position(key), value);
            else if (IsSkip(key)) new SkipTable(state).Put(key, ViewSkip.Decode(value));
            else state.Put(key, value);
        return Done.Instance;
    }

    private static bool IsHold(ReadOnlySpan<byte> key) => key.StartsWith(ViewKeys.Holds);

    private static bool IsKept(ReadOnlySpan<byte> key) => key.StartsWith(ViewKeys.Kept);

    private static bool IsSkip(ReadOnlySpan<byte> key) => key.StartsWith(ViewKeys.Skips);

    // Exports only the fields that do not change while an instance of the application runs.
    private static ReadOnlySpan<byte> Exported(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (IsKept(key) || IsSkip(key)) return value;
        if (IsHold(key)) return (ViewHold.Decode(value) with { Token = 0 }).Encode();

        var report = CopyReport.Decode(value);
        return new CopyReport(report.Place, report.Selection) { Version = report.Version }.Encode();
    }

    private static bool IsValid(byte[] key, byte[] value)
    {
        if (IsHold(key)) return ProjectionRecord.IsName(NamedHold.Decode(key, value).Name);
        if (IsKept(key))
            return key.Length == ViewKeys.Kept.Length + sizeof(long) && Keys.Position(key) > 0
                && !EraseNotices.IsNotice(value);

        var (name, copy) = ViewKeys.Split(key);
        if (IsSkip(key))
            return ProjectionRecord.IsName(name) && copy.Length == sizeof(long) && Keys.Position(key) > 0
                && ViewSkip.Decode(value).Orders > 0;

        return key.StartsWith(ViewKeys.Copies) && ProjectionRecord.IsName(name)
            && ProjectionRecord.IsName(copy) && CopyReport.Decode(value).Time == 0;
    }

    private void PutHold(NamedHold one, long token) =>
        holds.Put(one with { Hold = one.Hold with { Token = token } });
}
