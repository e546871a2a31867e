using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Answers the queries that read a view of the state.</summary>
internal static class Reads
{
    private const int RewindMax = 10_000;

    public static byte[] Answer(in JournalCall query, IStateReader view, Gaps end) => query.Kind switch
    {
        CallKind.Read when ImportCommands.IsUnfinishedIn(view) => throw ImportCommands.Refusal(),
        CallKind.Read or CallKind.ReadImported =>
            query.Source == Source.Id ? EventsOfId(query, view, end.LastOffset) : InOrder(query, view, end),
        CallKind.ReadProjection or CallKind.ListProjection or CallKind.ReadSlices =>
            ProjectionReads.Answer(query, view),
        CallKind.Rewind => Rewind(query, view, end.LastOffset),
        CallKind.LoadSnapshot => Snapshot(query, view, end.LastOffset),
        CallKind.ReadChunk => Chunk(query, view),
        _ => throw new InvalidDataException($"{query.Kind} is no query of the state"),
    };

    private static byte[] EventsOfId(in JournalCall query, IStateReader view, long lastOffset) =>
        KnownOffset.Of(query) is > 0 and var known && known < Erasures.OffsetOf(view, query.Name)
            ? []
            : PageOf(IdRecord.Find(view, query.Name), query.From, query.To, view, lastOffset);

    private static byte[] PageOf(IdRecord? found, long after, long to, IStateReader view, long lastOffset)
    {
        if (found is not { } id) return Page.Encode(after, 0, lastOffset, 0, []);

        using var items = new Packer(Page.BytesMax);
        var (last, isFull) = (0L, false);
        if (Math.Max(after, id.DeletedTo) < to)
        {
            using var index = id.ScanEvents(view, after, to);
            (last, isFull) = AddEvents(items, index, view);
        }

        // A scan to the end has found the highest number, which saves a slow step backwards.
        var sawLast = last > 0 && !isFull && to == long.MaxValue;
        var highest = sawLast ? Math.Max(last, id.HighestMin) : id.ReadHighest(view);
        var reached = isFull ? last : Math.Max(after, Math.Min(to, highest));
        return Page.Encode(reached, highest, lastOffset, id.DeletedTo, items.Written);
    }

    // A batch costs a third less than single lookups. It is read in vain beyond the page's end, so batches
    // start small, and follow the size of the events.
    private static (long Last, bool IsFull) AddEvents(Packer items, IStateCursor index, IStateReader view)
    {
        const int KeyBytes = 1 + sizeof(long);
        Span<byte> keys = stackalloc byte[IBatchReader.KeysMax * KeyBytes];
        Span<long> numbers = stackalloc long[IBatchReader.KeysMax];
        var records = new byte[]?[IBatchReader.KeysMax];
        var (wanted, last, largest) = (1, 0L, 1);
        while (true)
        {
            var count = 0;
            for (; count < wanted && index.MoveNext(); count++)
            {
                new Keys(keys[(count * KeyBytes)..]).Offset(new Unpacker(index.Value).Number());
                numbers[count] = Keys.Position(index.Key);
            }

            IBatchReader.FindAll(view, keys[..(count * KeyBytes)], records.AsSpan(0, count));
            for (var at = 0; at < count; at++)
            {
                var offset = Keys.Position(keys.Slice(at * KeyBytes, KeyBytes));
                var record = records[at] ?? throw Missing(offset);
                if (!Page.TryAdd(items, offset, record)) return (last, true);

                (last, largest) = (numbers[at], Math.Max(largest, record.Length));
            }

            if (count < wanted) return (last, false);

            var fitting = (Page.BytesMax - items.Length) / largest;
            wanted = Math.Clamp(fitting + 1, 1, Math.Min(4 * wanted, IBatchReader.KeysMax));
        }
    }

    private static byte[] InOrder(in JournalCall query, IStateReader view, Gaps end)
    {
        var head = query.Source == Source.Ids ? end.LastId : end.LastOffset;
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

        return Page.Encode(reached, head, end.LastOffset, 0, items.Written);
    }

    private static byte[] Rewind(in JournalCall query, IStateReader view, long lastOffset)
    {
        var (position, count) = (Math.Min(query.To, lastOffset), 0L);
        if (position == 0) return [];

        using var cursor = Scan(query, view, 0, position, descending: true);
        for (; count < Math.Min(query.From, RewindMax); count++)
        {
            if (!cursor.MoveNext()) return [];

            position = Keys.Position(cursor.Key) - 1;
        }

        return new Result(count < query.From ? Status.More : Status.Done, position, count).Encode();
    }

    private static byte[] Snapshot(in JournalCall query, IStateReader view, long lastOffset)
    {
        var id = IdRecord.Find(view, query.Name);
        var record = id is { } found ? NewestSnapshot(query, view, found) : [];
        if (query.Upload == 0) return record;

        // The page would wait for the chunks, and a Read refuses the events of an unfinished import.
        var header = record.Length == 0 ? default : SnapshotHeader.Read(record, out _);
        var events =
            query.Upload == LoadedSnapshot.WithEvents && header.Chunks == 0
            && !ImportCommands.IsUnfinishedIn(view)
                ? PageOf(id, header.SequenceNr, long.MaxValue, view, lastOffset)
                : [];
        return LoadedSnapshot.Encode(lastOffset, events.Length <= Page.KeptBytesMax ? events : [], record);
    }

    // Empty if no snapshot matches.
    private static byte[] NewestSnapshot(in JournalCall query, IStateReader view, IdRecord id)
    {
        if (query.From > query.To) return [];

        using var snapshots = id.ScanSnapshots(view, query.From, query.To, descending: true);
        while (snapshots.MoveNext())
        {
            var ticks = SnapshotHeader.Read(snapshots.Value, out _).Ticks;
            if (ticks >= query.Earliest && ticks <= query.Latest) return snapshots.Value.ToArray();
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
        view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset)) ?? throw Missing(offset);

    private static InvalidDataException Missing(long offset) =>
        new($"an index names the event at offset {offset}, which this server lacks: run 'raftakka verify'");
}
