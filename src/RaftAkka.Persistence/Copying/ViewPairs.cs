using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>
/// The state of views in a copy: their holds and their kept events. The target's holds get another token, so
/// every file is built again, and needs no notice of an erase.
/// </summary>
internal sealed class ViewPairs(Counters counters, ImportLock closed, HoldTable holds, KeptEvents kept)
{
    /// <summary>Answers the query. The page refers to the buffer <paramref name="items"/>.</summary>
    /// <exception cref="InvalidDataException">The copy would have events of an erased id.</exception>
    public static PairPage Read(ExportViews query, IStateReader state, Packer items)
    {
        if (KeptEvents.HasUnfinishedErase(state))
            throw new InvalidDataException("an erase is unfinished: finish it with 'raftakka-journal purge'");

        var after = query.After.Span;
        var from = after.SequenceCompareTo(ViewKeys.Holds) > 0 ? [.. after, 0] : ViewKeys.Holds;
        using var pairs = state.Scan(from, ViewKeys.EndOf(ViewKeys.Kept));
        while (items.Length < Page.BytesMax && pairs.MoveNext())
            items.Bytes(pairs.Key).Bytes(
                IsHold(pairs.Key) ? (ViewHold.Decode(pairs.Value) with { Token = 0 }).Encode() : pairs.Value);
        return new PairPage(items.WrittenMemory);
    }

    /// <exception cref="InvalidDataException">A pair is incomplete, or not of a view.</exception>
    public static void Check(PairPage page)
    {
        foreach (var (key, value) in page.ReadPairs())
        {
            var isValid = IsHold(key)
                ? ProjectionRecord.IsName(NamedHold.Decode(key, value).Name)
                : key.StartsWith(ViewKeys.Kept) && key.Length == ViewKeys.Kept.Length + sizeof(long)
                    && Keys.Position(key) > 0 && !EraseNotices.IsNotice(value);
            if (!isValid) throw new InvalidDataException("a key is not of a view");
        }
    }

    public JournalReply Import(ImportViews import)
    {
        var pairs = import.Pairs.ReadPairs();
        var offsets = pairs.Where(pair => !IsHold(pair.Key)).Select(pair => Keys.Position(pair.Key));
        if (!closed.IsHeld || offsets.Any(offset => offset > counters.LastOffset)) return new NotImporting();

        foreach (var (key, value) in pairs)
            if (IsHold(key)) PutHold(NamedHold.Decode(key, value), import.Token);
            else kept.Put(Keys.Position(key), value);
        return Done.Instance;
    }

    private static bool IsHold(ReadOnlySpan<byte> key) => key.StartsWith(ViewKeys.Holds);

    private void PutHold(NamedHold one, long token) =>
        holds.Put(one with { Hold = one.Hold with { Token = token } });
}
