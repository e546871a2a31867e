using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// Erases persistence ids. The first step removes the id, so a recovery finds all of it or nothing, and a
/// new actor with that id gets a new number. This step and later ones delete the keys of the old number.
/// An erase uses up an offset, so an <see cref="ActorCommand.KnownOffset"/> tells the id from its successor.
/// </summary>
internal sealed class Erasures(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events, Polls polls,
    SnapshotCommands snapshots, ReminderTable reminders, ProjectionTable projections,
    ProjectionCommands projectionCommands)
{
    private const int KeysMax = JournalLimits.DeleteKeysMax;

    // A snapshot's record counts as one key for so many of its bytes.
    private const int BytesPerKey = 4096;

    public JournalReply Erase(EraseId erase)
    {
        var id = erase.Id.Span;
        if (!TryRemove(id)) return Continue();

        Continue();
        polls.OnErased(id);
        projectionCommands.OnErased(id);
        return new EraseContinues(HasRemovedId: true);
    }

    /// <summary>Deletes some keys of the first id whose erase is unfinished.</summary>
    public JournalReply Continue()
    {
        using var unfinished = state.Scan("X"u8, "Y"u8);
        if (!unfinished.MoveNext()) return Done.Instance;

        var missed = new MissedEvents(state, projections, Slices.All);
        DeleteKeys(unfinished.Key, new Unpacker(unfinished.Value), missed);
        missed.Store();
        return new EraseContinues(HasRemovedId: false);
    }

    /// <summary>Whether the sender has read the id before its last erase.</summary>
    public bool IsOutdated(ActorCommand command) => command.KnownOffset is { } known
        && known < (ids.Find(command.Id.Span) is { } id
            ? id.ErasedAt ??= EraseMarks.OffsetOf(state, command.Id.Span)
            : EraseMarks.OffsetOf(state, command.Id.Span));

    /// <summary>
    /// Whether a write follows, or a snapshot has, events that an erase may have removed. This also stops
    /// senders without a known offset.
    /// </summary>
    public bool HasErased(ReadOnlySpan<byte> id, long sequenceNr) =>
        sequenceNr > (ids.Find(id)?.Highest ?? 0) && EraseMarks.OffsetOf(state, id) > 0
        && ids.Lacks(id, sequenceNr);

    private bool TryRemove(ReadOnlySpan<byte> name)
    {
        snapshots.DeleteUploads(name);
        if (ids.Remove(name) is not { } id) return false;

        // Without events, another journal may count.
        if (id.Highest > 0) EraseMarks.Put(state, name, ++counters.LastOffset);

        var erasure = new Keys(stackalloc byte[Keys.ShortBytes]).Erasure(id.Record.Number);
        StoreProgress(erasure, id.Record.DeletedTo, 0, []);
        return true;
    }

    private void DeleteKeys(ReadOnlySpan<byte> erasure, Unpacker progress, MissedEvents missed)
    {
        var (deletedTo, snapshotsFrom) = (progress.Number(), progress.Number());
        var (id, remindersFrom) =
            (new IdRecord(Keys.Position(erasure), deletedTo, 0), progress.Rest.ToArray());
        var keys = reminders.DeleteOf(id.Number, ref remindersFrom);
        using (var index = id.ScanEvents(state, 0, long.MaxValue))
            for (; keys < KeysMax && index.MoveNext(); deletedTo = Keys.Position(index.Key))
                keys += events.DeleteEvent(index.Key, index.Value, missed);

        using var stored = id.ScanSnapshots(state, snapshotsFrom, long.MaxValue, descending: false);
        for (; keys < KeysMax && stored.MoveNext(); snapshotsFrom = Keys.Position(stored.Key))
        {
            keys += 1 + (stored.Value.Length / BytesPerKey);
            snapshots.DeleteChunks(SnapshotHeader.Read(stored.Value, out _).Upload);
            state.Delete(stored.Key);
        }

        if (keys < KeysMax) state.Delete(erasure);
        else StoreProgress(erasure, deletedTo, snapshotsFrom, remindersFrom);
    }

    // The engine skips deleted keys slowly, so the next step begins behind them.
    private void StoreProgress(
        ReadOnlySpan<byte> erasure, long deletedTo, long snapshotsFrom, byte[] remindersFrom)
    {
        using var progress = new Packer();
        state.Put(erasure, progress.Number(deletedTo).Number(snapshotsFrom).Raw(remindersFrom).Written);
    }
}
