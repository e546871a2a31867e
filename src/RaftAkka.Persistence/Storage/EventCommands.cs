using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Applies the commands that store and delete events.</summary>
internal sealed class EventCommands(IStateWriter state, Counters counters, IdTable ids, Polls polls)
{
    private readonly byte[] _key = new byte[Keys.Bytes];

    public Result Write(in JournalCall write)
    {
        // Numbers may have gaps: a rejected event uses up its number. So the writer says what it knows.
        var id = ids.FindOrAdd(write.Name);
        if (id.Highest > write.From || id.Highest < write.To) return new Result(Status.Conflict, id.Highest);

        for (var events = new Unpacker(write.Data); events.HasMore;)
            Store(write.Name, id, EventFields.Read(ref events), counters.LastOffset + 1);
        return default;
    }

    /// <summary>Stores an event at an offset above the last one.</summary>
    public void Store(ReadOnlySpan<byte> name, KnownId id, EventFields next, long offset)
    {
        var keys = new Keys(_key);
        using var value = new Packer();
        (counters.LastOffset, id.Highest) = (offset, Math.Max(id.Highest, next.SequenceNr));

        // The index repeats the tags, so that a delete does not read the event.
        value.Clear().Number(offset).Raw(next.Tags);
        state.Put(keys.Sequence(id.Record.Number, next.SequenceNr), value.Written);
        for (var tags = new Unpacker(next.Tags); tags.HasMore;)
            state.Put(keys.Tag(tags.Bytes(), offset), []);

        value.Clear().Bytes(name).Raw(next.Whole);
        state.Put(keys.Offset(offset), value.Written);
        polls.OnEvent(offset, value.Written);
    }

    /// <summary>Gives a stored event the next offset.</summary>
    /// <returns>Its id; null if an unfinished erase has left the event, which is then only deleted.</returns>
    public KnownId? Move(ReadOnlySpan<byte> name, EventFields stored, long offset)
    {
        DeleteRecord(offset, new Unpacker(stored.Tags));
        if (ids.Find(name) is not { } id
            || state.Find(new Keys(_key).Sequence(id.Record.Number, stored.SequenceNr)) is not { } index
            || new Unpacker(index).Number() != offset)
            return null;

        Store(name, id, stored, counters.LastOffset + 1);
        return id;
    }

    /// <summary>
    /// Deletes from the lowest number upwards, so each step leaves the state of a smaller delete.
    /// </summary>
    public Result Delete(in JournalCall delete, MissedEvents missed)
    {
        if (ids.Find(delete.Name) is not { } id) return default;

        // Later steps get this bound, so they spare the events that are written meanwhile.
        var to = Math.Min(delete.To, id.Highest);
        if (to <= id.Record.DeletedTo) return default;

        var (reached, deleted) = (to, 0);
        using (var events = id.Record.ScanEvents(state, 0, to))
            while (events.MoveNext())
            {
                deleted += DeleteEvent(events.Key, events.Value, missed);
                if (deleted < JournalLimits.DeleteKeysMax) continue;

                reached = Keys.Position(events.Key);
                break;
            }

        id.Record =
            id.Record with { DeletedTo = reached, HighestMin = Math.Max(id.Record.HighestMin, reached) };
        id.Record.Write(state, delete.Name);
        return reached < to ? new Result(Status.More, to) : default;
    }

    public Result Advance(in JournalCall advance)
    {
        var id = ids.FindOrAdd(advance.Name);
        if (advance.To <= id.Highest) return default;

        (id.Highest, id.Record) = (advance.To, id.Record with { HighestMin = advance.To });
        id.Record.Write(state, advance.Name);
        return default;
    }

    /// <returns>The number of keys.</returns>
    public int DeleteEvent(ReadOnlySpan<byte> indexKey, ReadOnlySpan<byte> indexValue, MissedEvents missed)
    {
        missed.OnDeleting(indexValue);
        state.Delete(indexKey);
        var fields = new Unpacker(indexValue);
        return 1 + DeleteRecord(fields.Number(), fields);
    }

    private int DeleteRecord(long offset, Unpacker tags)
    {
        var count = 1;
        for (; tags.HasMore; count++) state.Delete(new Keys(_key).Tag(tags.Bytes(), offset));
        state.Delete(new Keys(_key).Offset(offset));
        return count;
    }
}
