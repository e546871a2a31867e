using System.Text;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// A data directory that gets a restore from a backup target. It may hold the files of a server that has
/// started empty, but no entry. From <see cref="Begin"/> to <see cref="End"/> a marker keeps nodes from using
/// it, and proves to the next restore that its files are worthless.
/// </summary>
/// <param name="log">The directory, which the caller has locked.</param>
internal sealed class RestoreDirectory(IDisk log)
{
    private const string MarkerText = "A restore from a backup target was begun and not ended. Run it again.\n";

    public bool IsMarked => log.List().Contains(SegmentedLog.RestoreMarker);

    /// <summary>What the directory has that a restore must not replace; null if there is nothing.</summary>
    public string? Contents
    {
        get
        {
            // A crash may have torn the marker. Then nothing else has changed yet.
            var marker = IsMarked ? Restoration.MarkIn(log) : "";
            if (marker == MarkerText) return null;
            if (!MarkerText.StartsWith(marker, StringComparison.Ordinal)) return "an unfinished restore of a file";

            var names = ReadOnlyDisk.NamesIn(log.Location)
                .Where(name => name is not ("lost+found" or SegmentedLog.RestoreMarker)).ToList();
            var report = Inspect();
            if (report.Verdict == DataVerdict.NotData)
                return names.FirstOrDefault(name => name != SnapshotFileNames.Directory);

            var isEmpty = report is { Verdict: DataVerdict.Valid, Snapshots: [] } && report.LogLast == EntryId.Zero
                && DamagedDirectory.OldDataOf(log.Location).Find() is null;
            return isEmpty ? null : "a server's data";
        }
    }

    /// <exception cref="OperationRefusedException">The directory has something that must stay.</exception>
    public void RequireEmpty()
    {
        if (Contents is { } contents)
            throw new OperationRefusedException(
                $"The directory {log.Location} is not empty: it contains {contents}. A restore creates a new "
                + "server's data and replaces nothing. Use an empty directory. Nothing was changed.");
    }

    /// <summary>Marks the directory, and deletes the files of an empty server or an earlier attempt.</summary>
    /// <returns>The disk of the snapshots, which the caller disposes.</returns>
    /// <exception cref="OperationRefusedException">The directory has something that must stay.</exception>
    public FileDisk Begin()
    {
        RequireEmpty();
        if (!IsMarked || Restoration.MarkIn(log) != MarkerText) Mark();
        foreach (var name in log.List().Where(SetAside.IsOfLog)) log.Delete(name);
        log.SyncDirectory();

        using (var snapshots = OpenSnapshots())
        {
            foreach (var name in snapshots.List())
                if (SnapshotStore.IsOwnFile(name) || name == TargetRestore.DownloadName)
                    snapshots.Delete(name);
            snapshots.SyncDirectory();
        }

        return OpenSnapshots();
    }

    /// <summary>Lets nodes use the directory. All else must be durable.</summary>
    public void End()
    {
        log.Delete(SegmentedLog.RestoreMarker);
        log.SyncDirectory();
    }

    private FileDisk OpenSnapshots() => FileDisk.Below(log.Location, SnapshotFileNames.Directory);

    private void Mark()
    {
        using (var marker = log.Create(SegmentedLog.RestoreMarker))
        {
            marker.Write(0, Encoding.ASCII.GetBytes(MarkerText));
            marker.Sync();
        }

        log.SyncDirectory();
    }

    private DataReport Inspect()
    {
        using var files = ReadOnlyDisk.Unlocked(log.Location);
        using var snapshots = files.HasDirectory(SnapshotFileNames.Directory)
            ? ReadOnlyDisk.Unlocked(Path.Combine(log.Location, SnapshotFileNames.Directory))
            : null;
        return DataDirectory.Inspect(new Restoration.WithoutMarker(files), snapshots);
    }
}
