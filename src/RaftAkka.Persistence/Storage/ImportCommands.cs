using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// Applies the commands of an import. From its first command to its last, the journal is closed to
/// applications, so that no actor recovers from a part of its history.
/// </summary>
internal sealed class ImportCommands(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events, Polls polls)
{
    public bool IsUnfinished { get; private set; } = IsUnfinishedIn(state);

    public static bool IsUnfinishedIn(IStateReader view) => view.Find(Keys.Importing) is not null;

    public static InvalidDataException Refusal() => new(
        "an import into this journal is unfinished, so it has only a part of its events: run the import to "
        + "its end, or start again with empty data directories");

    public Result Import(in JournalCall import)
    {
        if (counters.LastOffset != import.From) return new Result(Status.Conflict, import.From);

        if (!IsUnfinished) state.Put(Keys.Importing, []);
        IsUnfinished = true;

        // The tail of the live queries has no holes, so they continue from the state.
        polls.OnOpened(counters);
        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        for (var items = new Unpacker(import.Data); items.HasMore;)
        {
            var offset = items.Number();
            var name = items.Bytes();
            var next = EventFields.Read(ref items);
            var id = ids.FindOrAdd(name);
            if (offset == 0)
            {
                if (id.Highest == 0) SetDeletedTo(name, id, next.SequenceNr);
                events.Advance(new JournalCall(CallKind.Advance, name) { To = next.SequenceNr });
                continue;
            }

            // A source may have committed the events of an id in another order than that of their numbers.
            if (next.SequenceNr <= id.Highest && (next.SequenceNr <= id.Record.HighestMin
                || state.Find(keys.Sequence(id.Record.Number, next.SequenceNr)) is not null))
                return new Result(Status.Conflict, offset - 1);

            if (id.Highest == 0 || next.SequenceNr <= id.Record.DeletedTo)
                SetDeletedTo(name, id, next.SequenceNr - 1);
            events.Store(name, id, next, offset);
        }

        if (import.Latest > 0) counters.AddGap(new Gap(import.Earliest, import.Latest));
        counters.LastOffset = import.To;
        return default;
    }

    /// <inheritdoc cref="CallKind.ExportProjections"/>
    public static byte[] ExportProjections(in JournalCall query, IStateReader view)
    {
        using var page = new Packer();
        using var pairs = view.Scan(query.Data is [(byte)'P', ..] ? [.. query.Data, 0] : "P"u8, "Q"u8);
        while (page.Length < Page.BytesMax && pairs.MoveNext()) page.Bytes(pairs.Key).Bytes(pairs.Value);
        return page.ToArray();
    }

    /// <summary>An import keeps the offsets, so the state of projections stays valid as it is.</summary>
    public Result ImportProjections(in JournalCall import)
    {
        // A projection beyond the end would skip later events.
        var pairs = ProjectionPairs.Decode(import.Data);
        if (!IsUnfinished || pairs.Exists(pair => pair.Key.StartsWith(Keys.Projection([]))
            && ProjectionRecord.Decode(pair.Value).Offsets.Max() > counters.LastOffset))
            return new Result(Status.Conflict);

        foreach (var (key, value) in pairs) state.Put(key, value);
        counters.HasNewKeys = true;
        return default;
    }

    public Result End(in JournalCall end)
    {
        if (counters.LastOffset != end.From) return new Result(Status.Conflict, end.From);

        state.Delete(Keys.Importing);
        IsUnfinished = false;
        return default;
    }

    // The numbers below an id's lowest event count as deleted. A recovery without its snapshot checks that.
    private void SetDeletedTo(ReadOnlySpan<byte> name, KnownId id, long sequenceNr) =>
        (id.Record = id.Record with { DeletedTo = sequenceNr }).Write(state, name);
}
