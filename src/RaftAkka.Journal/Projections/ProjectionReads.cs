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
    // One query passes over at most so many events of other slices.
    private const int PassedMax = 8192;

    public static SlicePage? Events(ReadSlices query, IStateReader view, long last, Packer items)
    {
        if (Find(query.Name.Span, view) is not { } record || !record.IsOwner(query.Worker, query.Token))
            return null;

        var pending = new PendingEvents(query.Name.Span, record, record.SlicesOf(query.Worker));
        using var records = new RecordReader(view);
        using var cursor =
            EventReads.Scan(view, record.Source, record.Tag, Math.Min(query.After, last), last);
        var reached = last;
        while (reached == last && cursor.MoveNext())
        {
            var offset = Keys.Position(cursor.Key);
            var next = record.Source == Source.Tag ? records.At(offset) : cursor.Value;
            if (pending.Passed == PassedMax
                || (pending.Selects(offset, next) && !Page.TryAdd(items, offset, next, query.PageBytes)))
                reached = offset - 1;
        }

        return new SlicePage(reached, last, pending.Passed, items.WrittenMemory);
    }

    public static ProjectionProgress? Progress(ReadProgress query, IStateReader view, long last)
    {
        if (Find(query.Name.Span, view) is not { } record) return null;

        var slices = query.Worker < record.Owners.Length ? record.SlicesOf(query.Worker) : Slices.All;
        return ProgressOf(query.Name.Span, record, slices, view, last);
    }

    /// <summary>
    /// Finds the first event of some slices that is not handled, up to the offset <c>last</c>.
    /// </summary>
    public static ProjectionProgress ProgressOf(
        ReadOnlySpan<byte> name, ProjectionRecord record, Slices slices, IStateReader view, long last)
    {
        var pending = new PendingEvents(name, record, slices);
        using var records = new RecordReader(view);
        using var cursor =
            EventReads.Scan(view, record.Source, record.Tag, record.LowestOffset(slices), last);
        while (cursor.MoveNext())
        {
            // A worker that runs stores its offset long before the limit, so beyond that it lags.
            var offset = Keys.Position(cursor.Key);
            var next = record.Source == Source.Tag ? records.At(offset) : cursor.Value;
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

    private static ProjectionRecord? Find(ReadOnlySpan<byte> name, IStateReader view)
    {
        ImportLock.RequireOpen(view);
        return view.Find(Keys.Projection(name)) is { } stored ? ProjectionRecord.Decode(stored) : null;
    }
}
