using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// Answers the queries for events from a view of the state. A page refers to the buffer <c>items</c>.
/// </summary>
internal static class EventReads
{
    private const int RewindMax = 10_000;

    /// <returns>Null if the id was erased after the reader began to read it.</returns>
    public static Page? Read(ReadPage query, IStateReader view, Gaps end, Packer items)
    {
        if (query.Source != Source.Id) return InOrder(query, view, end, items);
        if (query.KnownOffset is > 0 and var known && known < EraseMarks.OffsetOf(view, query.Name.Span))
            return null;

        var id = IdRecord.Find(view, query.Name.Span);
        return PageOf(id, query.After, query.To, view, end.LastOffset, items);
    }

    public static IdStatus StatusOf(ReadIdStatus query, IStateReader view, Gaps end, Packer items)
    {
        var gaps = end with { ErasedAt = EraseMarks.OffsetOf(view, query.Id.Span) };
        if (IdRecord.Find(view, query.Id.Span) is not { } id) return new IdStatus(Highest: 0, default, gaps);

        return new IdStatus(id.ReadHighest(view), StoredIdsOf(query, id, view, items), gaps);
    }

    /// <summary>Returns the query's command ids that are stored for the persistence id.</summary>
    public static ReadOnlyMemory<byte> StoredIdsOf(
        ReadIdStatus query, IdRecord id, IStateReader view, Packer items)
    {
        var count = 0;
        for (var asked = new Unpacker(query.CommandIds.Span); asked.HasMore;)
        {
            if (++count > JournalLimits.CommandIdsMax)
                throw new InvalidDataException(
                    $"a query has at most {JournalLimits.CommandIdsMax} command ids");

            var commandId = asked.Bytes(JournalLimits.CommandIdBytesMax);
            if (CommandIdTable.Contains(view, id.Number, commandId)) items.Bytes(commandId);
        }

        return items.WrittenMemory;
    }

    public static Page PageOf(
        IdRecord? found, long after, long to, IStateReader view, long lastOffset, Packer items)
    {
        if (found is not { } id) return new Page(after, Head: 0, lastOffset, DeletedTo: 0, Items: default);

        var (last, isFull) = (0L, false);
        if (Math.Max(after, id.DeletedTo) < to)
        {
            using var index = id.ScanEvents(view, after, to);
            (last, isFull) = AddEvents(items, index, view);
        }

        // A scan that reached the end has seen the highest sequence number, which saves a slow reverse seek.
        var sawLast = last > 0 && !isFull && to == long.MaxValue;
        var highest = sawLast ? Math.Max(last, id.HighestMin) : id.ReadHighest(view);
        var reached = isFull ? last : Math.Max(after, Math.Min(to, highest));
        return new Page(reached, highest, lastOffset, id.DeletedTo, items.WrittenMemory);
    }

    // A batched lookup costs a third less than single lookups, but records beyond the page's end are wasted.
    // So batches start small, and adapt to the size of the events.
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

    private static Page InOrder(ReadPage query, IStateReader view, Gaps end, Packer items)
    {
        var head = query.Source == Source.Ids ? end.LastId : end.LastOffset;
        var reached = Math.Max(query.After, Math.Min(query.To, head));
        if (reached > query.After)
        {
            using var cursor = Scan(view, query.Source, query.Name.Span, query.After, reached);
            while (cursor.MoveNext())
            {
                var position = Keys.Position(cursor.Key);
                var item = query.Source == Source.Tag ? RecordAt(position, view) : cursor.Value;
                if (Page.TryAdd(items, position, item)) continue;

                reached = position - 1;
                break;
            }
        }

        return new Page(reached, head, end.LastOffset, DeletedTo: 0, items.WrittenMemory);
    }

    public static Rewound StepBack(Rewind query, IStateReader view, long lastOffset)
    {
        var (position, count) = (Math.Min(query.From, lastOffset), 0L);
        if (position == 0) return Rewound.ToStart;

        using var cursor = Scan(view, query.Source, query.Tag.Span, 0, position, descending: true);
        for (; count < Math.Min(query.Count, RewindMax); count++)
        {
            if (!cursor.MoveNext()) return Rewound.ToStart;

            position = Keys.Position(cursor.Key) - 1;
        }

        return new Rewound(position, count, IsFinished: count >= query.Count);
    }

    /// <summary>Scans a tag's index, all events, or the ids, between two positions.</summary>
    public static IStateCursor Scan(
        IStateReader view, Source source, ReadOnlySpan<byte> tag, long after, long to,
        bool descending = false)
    {
        var bytes = Keys.ShortBytes + tag.Length;
        return view.Scan(
            KeyOf(new Keys(stackalloc byte[bytes]), source, tag, after + 1),
            KeyOf(new Keys(stackalloc byte[bytes]), source, tag, to + 1),
            descending);
    }

    private static ReadOnlySpan<byte> KeyOf(
        Keys keys, Source source, scoped ReadOnlySpan<byte> tag, long position) => source switch
        {
            Source.Tag => keys.Tag(tag, position),
            Source.All => keys.Offset(position),
            _ => keys.Number(position),
        };

    public static byte[] RecordAt(long offset, IStateReader view) =>
        view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset)) ?? throw Missing(offset);

    private static InvalidDataException Missing(long offset) =>
        new($"an index names the event at offset {offset}, which this server lacks: run 'raftakka verify'");
}
