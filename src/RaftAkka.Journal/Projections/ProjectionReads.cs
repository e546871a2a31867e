using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// Answers the queries about projections from a view of the state. A page refers to the buffer <c>items</c>.
/// </summary>
internal static class ProjectionReads
{
    // The most events of other slices that one query skips.
    private const int PassedMax = 8192;

    public static SlicePage? Events(ReadSlices query, IStateReader view, long last, Packer items)
    {
        if (Find(query.Name.Span, view) is not { } record || !record.IsOwner(query.Worker, query.Token))
            return null;

        var pending = PendingOf(query.Name.Span, record, record.SlicesOf(query.Worker), view);
        using var feed = ProjectionFeed.Open(view, query.Name.Span, record, query.After, last);
        var (reached, passedMin) = (last, 0);
        while (reached == last && feed.MoveNext())
        {
            var next = feed.Record;
            var item = EventFields.OfRecord(next, out _);
            if (pending.Passed == PassedMax) reached = feed.Offset - 1;
            else if (!pending.Selects(feed.Offset, next)) continue;
            else if (item.IsNotice ? query.TakesNotices : record.Tag is [] || item.HasTag(record.Tag))
                reached = Page.TryAdd(items, feed.Offset, next, query.PageBytes) ? last : feed.Offset - 1;

            // A worker of 0.8.0 cannot read a notice, and must store the effects of earlier events first.
            else if (item.IsNotice && items.Length > 0) reached = feed.Offset - 1;

            // Such a notice, or an event that was kept for an earlier tag, is only deleted once the worker
            // stores its offset.
            else passedMin = SlicePage.PassedMax;
        }

        return new SlicePage(reached, last, Math.Max(pending.Passed, passedMin), items.WrittenMemory);
    }

    public static ProjectionProgress? Progress(ReadProgress query, IStateReader view, long last)
    {
        if (Find(query.Name.Span, view) is not { } record) return null;

        var slices = query.Worker < record.Owners.Length ? record.SlicesOf(query.Worker) : Slices.All;
        return ProgressOf(query.Name.Span, record, slices, view, last);
    }

    /// <summary>
    /// Finds the first unhandled event of some slices, up to the offset <c>last</c>.
    /// </summary>
    public static ProjectionProgress ProgressOf(
        ReadOnlySpan<byte> name, ProjectionRecord record, Slices slices, IStateReader view, long last)
    {
        var pending = PendingOf(name, record, slices, view);
        using var feed = ProjectionFeed.Open(view, name, record, record.LowestOffset(slices), last);
        while (feed.MoveNext())
        {
            // A running worker stores its offset long before it has skipped PassedMax events, so reaching
            // that limit counts as lag.
            var offset = feed.Offset;
            var next = feed.Record;
            if (pending.Passed < PassedMax && !pending.Selects(offset, next)) continue;

            var ticks = PendingEvents.TicksOf(EventFields.OfRecord(next, out _), out _);
            return new ProjectionProgress(record, offset - 1, last, ticks);
        }

        return new ProjectionProgress(record, last, last, PendingTicks: 0);
    }

    public static PairPage List(ListStored query, IStateReader view, Packer items)
    {
        ImportLock.RequireOpen(view);
        var prefix = query switch
        {
            ListTotals totals => Keys.Totals(totals.Name.Span),
            ListSkipped skipped => Keys.Skipped(skipped.Name.Span),
            _ => Keys.Projection([]),
        };
        using var cursor = view.Scan([.. prefix, .. query.From.Span], Keys.EndOf(prefix));
        var rest = query.CountMax;
        for (; rest > 0 && items.Length < PairPage.FullBytes && cursor.MoveNext(); rest--)
            items.Bytes(cursor.Key[prefix.Length..]).Bytes(cursor.Value);
        return new PairPage(items.WrittenMemory);
    }

    public static PairPage Holders(ListHolders query, IStateReader view, Packer items)
    {
        var prefix = Keys.Projection([]);
        using var all = view.Scan(prefix, Keys.EndOf(prefix));
        while (all.MoveNext())
        {
            var after = ProjectionRecord.Decode(all.Value).LowestOffset(Slices.All);
            var prefixes = ProjectionFeed.PrefixesOf(all.Key[prefix.Length..]);
            if (after < query.Through && Array.Exists(prefixes, kind => HasAny(kind, after)))
                items.Bytes(all.Key[prefix.Length..]).Bytes(all.Value);
        }

        return new PairPage(items.WrittenMemory);

        bool HasAny(byte[] kind, long after)
        {
            using var first = EventFeed.Scan(view, kind, after, query.Through);
            return first.MoveNext();
        }
    }

    private static PendingEvents PendingOf(
        ReadOnlySpan<byte> name, ProjectionRecord record, Slices slices, IStateReader view) =>
        new(name, record, slices) { Hidden = new HiddenErases(view, name) };

    private static ProjectionRecord? Find(ReadOnlySpan<byte> name, IStateReader view)
    {
        ImportLock.RequireOpen(view);
        return view.Find(Keys.Projection(name)) is { } stored ? ProjectionRecord.Decode(stored) : null;
    }
}
