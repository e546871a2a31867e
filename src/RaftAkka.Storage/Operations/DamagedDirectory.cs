using RaftAkka.Log;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>Checks a data directory whose log does not open, before it is repaired.</summary>
internal static class DamagedDirectory
{
    /// <summary>Where a repair keeps the old data. Other people's files stay.</summary>
    // An engine names its files freely, and the old snapshots are useless without them. So all of 'state'
    // moves, except what a mounted volume brings.
    public static OldDataFolder OldDataOf(string directory) => new(
        directory, [StateStorage.Directory, SnapshotFileNames.Directory],
        (below, name) =>
            below == SnapshotFileNames.Directory ? !SnapshotStore.IsOwnFile(name) : name == "lost+found");

    /// <summary>
    /// Throws if any readable file is a stranger's or of a newer format. A recovery stops at the first
    /// damage, and a repair would delete such files.
    /// </summary>
    /// <exception cref="UnusableLogException">There is such a file.</exception>
    public static void RefuseForeign(string directory, LogIdentity owner)
    {
        using var log = ReadOnlyDisk.Unlocked(directory);
        var errors = new LogErrors(owner, log.Location);
        foreach (var name in log.List())
        {
            if (!SetAside.IsOfLog(name) && !SetAside.IsMarker(name)) throw errors.ForeignFile(name);
            if (!SegmentHeader.TryParseName(name, out var number)) continue;

            UnlessDamaged(() => Segment.Open(log, number, owner, errors).Dispose());
        }

        using var snapshots = SnapshotsOf(log);
        if (snapshots is null) return;

        foreach (var name in snapshots.List().Where(name => SnapshotFileNames.FinishedIn(name) is not null))
        {
            using var file = snapshots.Open(name);
            UnlessDamaged(
                () => _ = new SnapshotFileBlocks(file, owner, new(owner, snapshots.Location, name)));
        }
    }

    private static ReadOnlyDisk? SnapshotsOf(ReadOnlyDisk log) =>
        log.HasDirectory(SnapshotFileNames.Directory)
            ? ReadOnlyDisk.Unlocked(Path.Combine(log.Location, SnapshotFileNames.Directory))
            : null;

    private static void UnlessDamaged(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is DamagedSnapshotException or UnusableLogException { IsDamage: true })
        {
            // The file cannot tell whose it is.
        }
    }
}
