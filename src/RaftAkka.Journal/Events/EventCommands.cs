using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Events;

/// <summary>Is notified of each event that a command deletes, while the state still has it.</summary>
internal interface IDeletionObserver
{
    /// <param name="index">The event's entry in its id's index: its offset and tags.</param>
    /// <returns>The cost of the observer's copies of the event, as a number of keys.</returns>
    int OnDeleting(ReadOnlySpan<byte> index);
}

/// <summary>May copy an event that an actor deletes, while the state still has it.</summary>
internal interface IEventKeeper
{
    /// <param name="id">The event's persistence id.</param>
    /// <param name="index">The event's entry in its id's index: its offset and tags.</param>
    /// <returns>The cost of the copy, as a number of keys.</returns>
    int Keep(ReadOnlySpan<byte> id, ReadOnlySpan<byte> index);
}

/// <summary>Applies the commands that store and delete events.</summary>
internal sealed class EventCommands(
    IStateWriter state, Counters counters, IdTable ids, CommandIdTable commandIds, Polls polls,
    Predicate<KnownId> hasDecisions)
{
    private readonly byte[] _key = new byte[Keys.Bytes];

    /// <param name="write">The write.</param>
    /// <param name="refusal">
    /// A refusal to return instead of storing the write, if the writer is up to date.
    /// </param>
    public JournalReply Write(WriteEvents write, JournalRefusal? refusal = null)
    {
        var id = ids.FindOrAdd(write.Id.Span);
        if (BelongsToAggregate(id)) return new IdOfAggregate(write.Id, id.Highest);

        // Sequence numbers may have gaps, because a rejected event uses up its number. So the writer sends
        // the highest number that it knows, and a mismatch is a conflict.
        if (id.Highest > write.Known || id.Highest < write.Required) return new WriterConflict(id.Highest);

        // Reject numbers that a snapshot already covers, and advance the id, so that the restarted writer
        // continues after the snapshot even if it recovers without it.
        if (ids.LastUsed(id) is var used && EventFields.Of(write.Events.Span).SequenceNr <= used)
        {
            Advance(write.Id.Span, used);
            return new WriterConflict(used);
        }

        // Checked after the conflicts, so that this refusal also tells the writer that it is up to date.
        if (IsRepeated(write)) return new CommandAlreadyStored();
        if (refusal is not null) return refusal;

        for (var events = new Unpacker(write.Events.Span); events.HasMore;)
            Store(write.Id.Span, id, EventFields.Read(ref events), counters.LastOffset + 1);
        if (write.CommandId is { } commandId)
            commandIds.Add(id.Record.Number, commandId.Span, counters.LastOffset);
        return Done.Instance;
    }

    /// <summary>
    /// Whether only decisions may write to an id. Always false before feature level 7, so that old log
    /// entries replay as they did.
    /// </summary>
    public bool BelongsToAggregate(KnownId id) => counters.HasCatalog && hasDecisions(id);

    /// <summary>Whether the write's command id is already stored for its persistence id.</summary>
    public bool IsRepeated(WriteEvents write) =>
        write.CommandId is { } commandId && ids.Find(write.Id.Span) is { } id
        && commandIds.Contains(id.Record.Number, commandId.Span);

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

    /// <summary>
    /// Moves a stored event to the next offset. An aggregate's event also gets a sequence number after the
    /// gap, because a lost event may have had its version.
    /// </summary>
    /// <returns>Its id; null if an unfinished erase has left the event, which is then only deleted.</returns>
    public KnownId? Move(ReadOnlySpan<byte> name, EventFields stored, long offset, Gap gap)
    {
        DeleteRecord(offset, new Unpacker(stored.Tags));
        if (ids.Find(name) is not { } id
            || state.Find(new Keys(_key).Sequence(id.Record.Number, stored.SequenceNr)) is not { } index
            || new Unpacker(index).Number() != offset)
            return null;

        var number = BelongsToAggregate(id) ? Math.Max(id.Highest, gap.Resumed) + 1 : stored.SequenceNr;
        if (number != stored.SequenceNr)
            state.Delete(new Keys(_key).Sequence(id.Record.Number, stored.SequenceNr));

        using var moved = new Packer();
        EventFields.Write(moved, number, stored.Tags, stored.Content);
        var next = number == stored.SequenceNr ? stored : EventFields.Of(moved.Written);
        Store(name, id, next, counters.LastOffset + 1);
        commandIds.Move(offset, counters.LastOffset);
        return id;
    }

    /// <summary>
    /// Deletes from the lowest sequence number upwards, so each step leaves the same state as a smaller
    /// delete.
    /// </summary>
    public JournalReply Delete(DeleteEvents delete, IDeletionObserver observer, IEventKeeper keeper)
    {
        if (ids.Find(delete.Id.Span) is not { } id) return Done.Instance;

        // Later steps reuse this bound, so they do not delete events that are written meanwhile.
        var to = Math.Min(delete.To, id.Highest);
        if (to <= id.Record.DeletedTo) return Done.Instance;

        var (reached, deleted) = (to, 0);
        using (var events = id.Record.ScanEvents(state, 0, to))
            while (events.MoveNext())
            {
                deleted += keeper.Keep(delete.Id.Span, events.Value);
                deleted += DeleteEvent(events.Key, events.Value, observer);
                if (deleted < JournalLimits.DeleteKeysMax) continue;

                reached = Keys.Position(events.Key);
                break;
            }

        id.Record =
            id.Record with { DeletedTo = reached, HighestMin = Math.Max(id.Record.HighestMin, reached) };
        id.Record.Write(state, delete.Id.Span);
        return reached < to ? new DeleteContinues(to) : Done.Instance;
    }

    /// <summary>Raises an id's highest sequence number, unless it is that high already.</summary>
    public Done Advance(ReadOnlySpan<byte> name, long to)
    {
        var id = ids.FindOrAdd(name);
        if (to <= id.Highest) return Done.Instance;

        id.Highest = to;
        id.Record = id.Record with { HighestMin = to };
        id.Record.Write(state, name);
        return Done.Instance;
    }

    /// <returns>The number of keys to count towards the step's limit.</returns>
    public int DeleteEvent(
        ReadOnlySpan<byte> indexKey, ReadOnlySpan<byte> indexValue, IDeletionObserver observer)
    {
        var copies = observer.OnDeleting(indexValue);
        state.Delete(indexKey);
        var fields = new Unpacker(indexValue);
        var offset = fields.Number();
        return 1 + copies + DeleteRecord(offset, fields) + commandIds.Delete(Keys.Owner(indexKey), offset);
    }

    private int DeleteRecord(long offset, Unpacker tags)
    {
        var count = 1;
        for (; tags.HasMore; count++) state.Delete(new Keys(_key).Tag(tags.Bytes(), offset));
        state.Delete(new Keys(_key).Offset(offset));
        return count;
    }
}
