using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Answers the queries about projections from a view of the state.</summary>
internal static class ProjectionReads
{
    // One query passes over at most so many events of other slices.
    private const int PassedMax = 8192;

    public static byte[] Answer(in JournalCall query, IStateReader view)
    {
        if (ImportCommands.IsUnfinishedIn(view)) throw ImportCommands.Refusal();
        if (query.Kind == CallKind.ListProjection) return List(query, view);
        if (view.Find(Keys.Projection(query.Name)) is not { } stored) return [];

        var (record, lastOffset) = (ProjectionRecord.Decode(stored), Counters.Read(view).LastOffset);
        return query.Kind == CallKind.ReadProjection ? Progress(query, view, record, lastOffset)
            : record.IsOwner(query.Earliest, query.Upload) ? Events(query, view, record, lastOffset)
            : [];
    }

    private static byte[] Events(in JournalCall query, IStateReader view, ProjectionRecord record, long last)
    {
        var pending = new PendingEvents(
            query.Name, record, Slices.OfWorker(query.Earliest, record.Owners.Length));
        using var items = new Packer(Page.BytesMax);
        using var records = new RecordReader(view);
        using var cursor = Scan(view, record, Math.Min(query.To, last), last);
        var (reached, bytesMax) = (last, Page.SliceBytes(query));
        while (reached == last && cursor.MoveNext())
        {
            var offset = Keys.Position(cursor.Key);
            var next = record.Source == Source.Tag ? records.At(offset) : cursor.Value;
            if (pending.Passed == PassedMax
                || (pending.Selects(offset, next) && !Page.TryAdd(items, offset, next, bytesMax)))
                reached = offset - 1;
        }

        return Page.Encode(reached, last, last, pending.Passed, items.Written);
    }

    private static byte[] Progress(
        in JournalCall query, IStateReader view, ProjectionRecord record, long last)
    {
        var slices = query.Earliest < record.Owners.Length
            ? Slices.OfWorker(query.Earliest, record.Owners.Length)
            : new Slices(0, Slices.Count);
        var pending = new PendingEvents(query.Name, record, slices);
        using var records = new RecordReader(view);
        using var cursor = Scan(view, record, record.LowestOffset(slices), last);
        while (cursor.MoveNext())
        {
            // A worker that runs stores its offset long before the limit, so beyond that it lags.
            var offset = Keys.Position(cursor.Key);
            var next = record.Source == Source.Tag ? records.At(offset) : cursor.Value;
            if (pending.Passed < PassedMax && !pending.Selects(offset, next)) continue;

            var ticks = PendingEvents.TicksOf(EventFields.OfRecord(next, out _), out _);
            return new ProjectionProgress(record, offset - 1, last, ticks).Encode();
        }

        return new ProjectionProgress(record, last, last, 0).Encode();
    }

    private static byte[] List(in JournalCall query, IStateReader view)
    {
        var prefix = query.Name.IsEmpty ? Keys.Projection([])
            : query.From == (long)EffectType.Add ? Keys.Totals(query.Name)
            : Keys.Skipped(query.Name);
        using var pairs = new Packer();
        using var cursor = view.Scan([.. prefix, .. query.Data], Keys.EndOf(prefix));
        for (var rest = query.To; rest > 0 && pairs.Length < Page.SliceBytesMax && cursor.MoveNext(); rest--)
            pairs.Bytes(cursor.Key[prefix.Length..]).Bytes(cursor.Value);
        return pairs.ToArray();
    }

    private static IStateCursor Scan(IStateReader view, ProjectionRecord record, long after, long to) =>
        Reads.Scan(
            new JournalCall(CallKind.Read, record.Tag) { Source = record.Source }, view, after, to, false);
}
