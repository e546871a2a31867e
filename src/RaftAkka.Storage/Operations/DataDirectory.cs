using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>Inspects the data of a stopped server.</summary>
internal static class DataDirectory
{
    /// <summary>
    /// Reads all of a data directory like a start would, and reports the result. Changes nothing, and
    /// prevents nodes from opening the directory meanwhile.
    /// </summary>
    public static DataReport Inspect(string directory)
    {
        try
        {
            using var log = ReadOnlyDisk.At(directory);
            using var snapshots = log.HasDirectory(SnapshotFileNames.Directory)
                ? ReadOnlyDisk.At(Path.Combine(log.Location, SnapshotFileNames.Directory))
                : null;
            return Inspect(log, snapshots) with { OldData = DamagedDirectory.OldDataOf(directory).Find() };
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound)
        {
            return new DataReport(directory, DataVerdict.NotData);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.Locked)
        {
            return new DataReport(directory, DataVerdict.InUse) { Damages = [e.Message] };
        }
        catch (DiskException e)
        {
            return new DataReport(directory, DataVerdict.Unreadable) { Damages = [$"{e.Message}. {e.Advice}"] };
        }
    }

    /// <summary>Inspects open disks, which must ignore all changes.</summary>
    public static DataReport Inspect(IDisk log, IDisk? snapshots)
    {
        var journal = new LogInspection(log);
        journal.Run();
        var store = new SnapshotInspection(snapshots, journal.Identity, StateStorage.DirectoryIn(log.Location));
        store.Run();
        if (journal.IsEmpty && store.IsEmpty) return new DataReport(log.Location, DataVerdict.NotData);

        List<string> damages = [.. journal.Damages, .. store.Damages];
        if (journal.IsEmpty) damages.Add(LogErrors.LogIsGone(log.Location));
        if (Missing(journal, store) is { } missing) damages.Add(missing);
        var isUsable = damages.Count == 0;
        damages.AddRange(store.DamagesOfReplaced);

        // If the log does not contain the last entry of the newest snapshot, a start uses the snapshot and
        // drops the log.
        var beyondLog = journal.Damages.Count == 0
            && store.NewestValid is { } newest && newest != EntryId.Zero && !Holds(journal, newest)
            && newest.Index > journal.Contents.Base.Index
            ? newest
            : (EntryId?)null;
        return new DataReport(log.Location, damages.Count == 0 ? DataVerdict.Valid : DataVerdict.Damaged)
        {
            Identity = journal.Identity,
            Segments = journal.Segments,
            HardState = HardStateWith(journal.Contents.HardState, beyondLog),
            Base = journal.Contents.Base,
            LogLast = journal.Contents.Last,
            SnapshotBeyondLog = beyondLog,
            Members = MembersIn(journal, store, beyondLog),
            Disk = journal.Disk,
            Doubt = journal.Damages.Count == 0 ? journal.Doubt : null,
            Snapshots = store.Snapshots,
            JournalEnd = snapshots is null ? null : OffsetMarker.Find(snapshots),
            Leftovers = [.. journal.Leftovers, .. store.Leftovers],
            Damages = damages,
            IsUsable = isUsable,
        };
    }

    private static bool Holds(LogInspection journal, EntryId id) => journal.Contents.TermAt(id.Index) == id.Term;

    // The server does the same: the snapshot's term may have reached the disk before the log's.
    private static HardState HardStateWith(HardState state, EntryId? beyondLog) =>
        beyondLog is { } last && last.Term > state.Term ? new HardState(last.Term, Vote: null) : state;

    private static Configuration? MembersIn(LogInspection journal, SnapshotInspection store, EntryId? beyondLog)
    {
        var inLog = journal.Contents.Configurations;
        var bytes = inLog.Count > 0 && beyondLog is null ? inLog[^1].Bytes : store.NewestConfiguration;
        return ConfigurationCodec.TryDecode(bytes.Span, out var members) ? members : null;
    }

    private static string? Missing(LogInspection journal, SnapshotInspection store)
    {
        var (begin, newest) = (journal.Contents.Base, store.NewestValid);
        if (begin.Index <= newest.Index) return null;

        return $"The log starts after entry {begin}, but "
            + (newest == EntryId.Zero ? "there is no valid snapshot" : $"the newest valid snapshot ends with {newest}")
            + ": the entries between them are missing, and a lone node does not start. Restore the snapshot files, or start "
            + "it with raft.healing.enabled in its cluster, which then sends it a snapshot.";
    }
}
