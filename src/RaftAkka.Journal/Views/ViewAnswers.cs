using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>Answers the queries of views from one state. A page refers to the buffer <c>items</c>.</summary>
internal static class ViewAnswers
{
    // Roughly the most irrelevant keys that one query skips.
    private const int PassedMax = 8192;

    public static ViewPage Read(ReadView query, IStateReader state, long last, Packer items)
    {
        ImportLock.RequireOpen(state);
        var marks = ViewMarks.Read(state);
        if (Judge(query, state, last, marks) is var verdict and not FileVerdict.Valid) return new(verdict);

        var selection = ViewSelection.Decode(query.Selection.Span);
        using var merged =
            new EventFeed(state, selection.Tag, ViewKeys.Kept, ViewKeys.Notices, query.After, last);
        var (reached, passed) = (last, 0);
        while (reached == last && merged.MoveNext())
        {
            // Every view gets every notice, so that a view file's position shows which notices it has
            // applied.
            var record = merged.Record;
            var isWanted = EraseNotices.IsNotice(record) || selection.Reads(record);
            var isFull = isWanted
                ? !Page.TryAdd(items, merged.Offset, record, ViewPage.BytesMax)
                : ++passed > PassedMax;
            if (isFull) reached = merged.Offset - 1;
        }

        return new ViewPage(FileVerdict.Valid, reached, last, marks.PurgeThrough, items.WrittenMemory)
        {
            SkipRevision = marks.SkipRevision,
        };
    }

    public static DeletedSearch Search(FindDeleted query, IStateReader state)
    {
        ImportLock.RequireOpen(state);
        var selection = ViewSelection.Decode(query.Selection.Span);

        // A rejected write uses up a sequence number, so the count below also reports events as missing that
        // never existed. So count only for ids that no hold with IsWhole covers.
        var whole =
            HoldTable.Read(state).FindAll(one => one.Hold.IsWhole && one.Selection.CoversTag(selection));
        using var ids = state.Scan([(byte)'I', .. query.From.Id.Span], "J"u8);
        for (var keys = 0; ids.MoveNext(); keys++)
        {
            var id = ids.Key[1..];
            if (keys >= PassedMax) return new(SearchOutcome.Continues, new SearchPlace(id.ToArray()));

            var deletedTo = IdRecord.Decode(ids.Value).DeletedTo;
            if (deletedTo == 0 || !selection.ReadsId(id) || AnyReads(whole, id)) continue;

            var (_, after, counted) = id.SequenceEqual(query.From.Id.Span) ? query.From : default;
            using var kept = KeptEvents.ScanOf(state, id, after);
            for (; kept.MoveNext(); after = Keys.Position(kept.Key), counted++)
                if (++keys > PassedMax)
                    return new(SearchOutcome.Continues, new(id.ToArray(), after, counted));
            if (counted < deletedTo) return new(SearchOutcome.Found, new SearchPlace(id.ToArray()));
        }

        return new DeletedSearch(SearchOutcome.FoundNone);
    }

    public static PairPage List(ListViews query, IStateReader state, Packer items)
    {
        var after = query.After.Span;
        using var pairs =
            state.Scan(after is [(byte)'V', ..] ? [.. after, 0] : "V"u8, ViewKeys.EndOf(ViewKeys.Holds));
        while (items.Length < Page.BytesMax && pairs.MoveNext()) items.Bytes(pairs.Key).Bytes(pairs.Value);
        return new PairPage(items.WrittenMemory);
    }

    private static bool AnyReads(List<NamedHold> holds, ReadOnlySpan<byte> id)
    {
        foreach (var hold in holds)
            if (hold.Selection.ReadsId(id)) return true;
        return false;
    }

    private static FileVerdict Judge(ReadView query, IStateReader state, long last, ViewMarks marks)
    {
        var file = query.Position;
        var hold = state.Find(ViewKeys.Named(ViewKeys.Holds, query.Name.Span, query.Selection.Span));
        if (hold is null || ViewHold.Decode(hold).Token != file.Token) return FileVerdict.OtherToken;

        var reached = Math.Max(query.After, file.BegunAt);
        if (reached > last) return FileVerdict.OtherEvents;
        if (reached < marks.DroppedThrough) return FileVerdict.MissedErase;
        if (file.Offset == 0) return FileVerdict.Valid;

        // While the hold lasts, only an erase removes an event, and only a purge removes a notice.
        var item = state.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(file.Offset))
            ?? state.Find(Keys.At(ViewKeys.Kept, file.Offset))
            ?? state.Find(Keys.At(ViewKeys.Notices, file.Offset));
        var isSame = item is null ? marks.LastErase >= file.Offset : ViewPosition.HashOf(item) == file.Hash;
        return isSame ? FileVerdict.Valid : FileVerdict.OtherEvents;
    }
}
