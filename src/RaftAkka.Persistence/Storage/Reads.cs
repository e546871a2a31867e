using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Answers the queries that read a view of the state.</summary>
internal static class Reads
{
    private const int RewindMax = 10_000;

    public static byte[] Answer(in JournalCall query, IStateReader view) => query.Kind switch
    {
        CallKind.Read when ImportCommands.IsUnfinishedIn(view) => throw ImportCommands.Refusal(),
        CallKind.Read or CallKind.ReadImported =>
            query.Source == Source.Id ? EventsOfId(query, view) : InOrder(query, view),
        CallKind.ReadProjection or CallKind.ListProjection or CallKind.ReadSlices =>
            ProjectionReads.Answer(query, view),
        CallKind.Rewind => Rewind(query, view),
        CallKind.LoadSnapshot => Snapshot(query, view),
        CallKind.ReadChunk => Chunk(query, view),
        _ => throw new InvalidDataException($"{query.Kind} is no query of the state"),
    };

    private static byte[] EventsOfId(in JournalCall query, IStateReader view)
    {
        if (KnownOffset.Of(query) is > 0 and var known && known < Erasures.OffsetOf(view, query.Name))
            return [];

        var lastOffset = Counters.Read(view).LastOffset;
        if (IdRecord.Find(view, query.Name) is not { } id)
            return Page.Encode(query.From, 0, lastOffset, 0, []);

        using var items = new Packer(Page.BytesMax);
        var (last, isFull) = (0L, false);
        if (Math.Max(query.From, id.DeletedTo) < query.To)
        {
            using var index = id.ScanEvents(view, query.From, query.To);
            while (!isFull && index.MoveNext())
            {
                var offset = new Unpacker(index.Value).Number();
                isFull = !Page.TryAdd(items, offset, RecordAt(offset, view));
                if (!isFull) last = Keys.Position(index.Key);
            }
        }

        // A scan to the end has found the highest number, which saves a slow step backwards.
        var sawLast = last > 0 && !isFull && query.To == long.MaxValue;
        var highest = sawLast ? Math.Max(last, id.HighestMin) : id.ReadHighest(view);
        var reached = isFull ? last : Math.Max(query.From, Math.Min(query.To, highest));
        return Page.Encode(reached, highest, lastOffset, id.DeletedTo, items.Written);
    }

    private static byte[] InOrder(in JournalCall query, IStateReader view)
    {
        var counters = Counters.Read(view);
        var head = query.Source == Source.Ids ? counters.LastId : counters.LastOffset;
        var reached = Math.Max(query.From, Math.Min(query.To, head));
        using var items = new Packer(Page.BytesMax);
        if (reached > query.From)
        {
            using var cursor = Scan(query, view, query.From, reached, descending: false);
            while (cursor.MoveNext())
            {
                var position = Keys.Position(cursor.Key);
                var item = query.Source == Source.Tag ? RecordAt(position, view) : cursor.Value;
                if (Page.TryAdd(items, position, item)) continue;

                reached = position - 1;
                break;
            }
        }

        return Page.Encode(reached, head, counters.LastOffset, 0, items.Written);
    }

    private static byte[] Rewind(in JournalCall query, IStateReader view)
    {
        var (position, count) = (Math.Min(query.To, Counters.Read(view).LastOffset), 0L);
        if (position == 0) return [];

        using var cursor = Scan(query, view, 0, position, descending: true);
        for (; count < Math.Min(query.From, RewindMax); count++)
        {
            if (!cursor.MoveNext()) return [];

            position = Keys.Position(cursor.Key) - 1;
        }

        return new Result(count < query.From ? Status.More : Status.Done, position, count).Encode();
    }

    // Empty if no snapshot matches.
    private static byte[] Snapshot(in JournalCall query, IStateReader view)
    {
        if (query.From > query.To || IdRecord.Find(view, query.Name) is not { } id) return [];

        using var snapshots = id.ScanSnapshots(view, query.From, query.To, descending: true);
        while (snapshots.MoveNext())
        {
            var ticks = SnapshotHeader.Read(snapshots.Value, out _).Ticks;
            if (ticks < query.Earliest || ticks > query.Latest) continue;

            using var end = new Packer();
            if (query.Upload > 0) end.Number(~Counters.Read(view).LastOffset);
            return [.. end.Written, .. snapshots.Value];
        }

        return [];
    }

    // Empty if the snapshot is deleted or replaced. The upload alone would let a client read any id's chunks.
    private static byte[] Chunk(in JournalCall query, IStateReader view)
    {
        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        return IdRecord.Find(view, query.Name) is { } id
            && view.Find(keys.Snapshot(id.Number, query.To)) is { } record
            && SnapshotHeader.Read(record, out _).Upload == query.Upload
                ? view.Find(keys.Chunk(query.Upload, query.From)) ?? []
                : [];
    }

    public static IStateCursor Scan(
        in JournalCall query, IStateReader view, long after, long to, bool descending)
    {
        var bytes = Keys.ShortBytes + query.Name.Length;
        return view.Scan(
            KeyOf(new Keys(stackalloc byte[bytes]), query, after + 1),
            KeyOf(new Keys(stackalloc byte[bytes]), query, to + 1),
            descending);
    }

    private static ReadOnlySpan<byte> KeyOf(Keys keys, scoped JournalCall query, long position) =>
        query.Source switch
        {
            Source.Tag => keys.Tag(query.Name, position),
            Source.All => keys.Offset(position),
            _ => keys.Number(position),
        };

    public static byte[] RecordAt(long offset, IStateReader view) =>
        view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset))
        ?? throw new InvalidDataException(
            $"an index names the event at offset {offset}, which this server lacks: run 'raftakka verify'");
}
