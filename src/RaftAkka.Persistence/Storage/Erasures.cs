using System.Security.Cryptography;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// Erases persistence ids. The first step removes the id, so a recovery finds all of it or nothing, and a
/// new actor with that id gets a new number. This step and later ones delete the keys of the old number.
/// An erase uses up an offset, so a <see cref="KnownOffset"/> tells the id from its successor.
/// </summary>
internal sealed class Erasures(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events, SnapshotCommands snapshots,
    ReminderTable reminders)
{
    private const int KeysMax = JournalLimits.DeleteKeysMax;

    // A snapshot's record counts as one key for so many of its bytes.
    private const int BytesPerKey = 4096;

    /// <returns>More until a step finds nothing to delete; a count of 1 if the id existed.</returns>
    public Result Erase(in JournalCall erase, MissedEvents missed)
    {
        var isRemoved = erase.From == 0 && TryRemove(erase.Name);
        using var unfinished = state.Scan("X"u8, "Y"u8);
        if (!unfinished.MoveNext()) return default;

        DeleteKeys(unfinished.Key, new Unpacker(unfinished.Value), missed);
        return new Result(Status.More, Count: isRemoved ? 1 : 0);
    }

    /// <summary>The offset of an id's last erase; 0 if there was none.</summary>
    public static long OffsetOf(IStateReader view, ReadOnlySpan<byte> id) =>
        view.Find(Fence(id)) is { } offset ? new Unpacker(offset).Number() : 0;

    /// <summary>Whether the sender has read the id before its last erase.</summary>
    public bool IsOutdated(in JournalCall command) => KnownOffset.Of(command) is { } known
        && known < (ids.Find(command.Name) is { } id
            ? id.ErasedAt ??= OffsetOf(state, command.Name)
            : OffsetOf(state, command.Name));

    /// <summary>
    /// Whether a write follows, or a snapshot has, events that an erase may have removed. This also stops
    /// senders without a known offset.
    /// </summary>
    public bool HasErased(ReadOnlySpan<byte> id, long sequenceNr) =>
        sequenceNr > (ids.Find(id)?.Highest ?? 0) && OffsetOf(state, id) > 0 && ids.Lacks(id, sequenceNr);

    private static byte[] Fence(ReadOnlySpan<byte> id) => [(byte)'Y', .. SHA256.HashData(id)[..8]];

    private bool TryRemove(ReadOnlySpan<byte> name)
    {
        snapshots.DeleteUploads(name);
        if (ids.Remove(name) is not { } id) return false;

        // Without events, another journal may count.
        using var offset = new Packer();
        if (id.Highest > 0) state.Put(Fence(name), offset.Number(++counters.LastOffset).Written);

        var erasure = new Keys(stackalloc byte[Keys.ShortBytes]).Erasure(id.Record.Number);
        Continue(erasure, id.Record.DeletedTo, 0, []);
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
        else Continue(erasure, deletedTo, snapshotsFrom, remindersFrom);
    }

    // The engine skips deleted keys slowly, so the next step begins behind them.
    private void Continue(
        ReadOnlySpan<byte> erasure, long deletedTo, long snapshotsFrom, byte[] remindersFrom)
    {
        using var progress = new Packer();
        state.Put(erasure, progress.Number(deletedTo).Number(snapshotsFrom).Raw(remindersFrom).Written);
    }
}
