using System.Text;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// A data directory that gets a restore. From <see cref="Begin"/> to <see cref="End"/> a marker keeps nodes
/// from using it, and proves to the next restore that its files are worthless. So after a crash at any step,
/// the data is either complete or unusable.
/// </summary>
/// <param name="log">The directory, which the caller has locked.</param>
internal sealed class RestoreDirectory(IDisk log)
{
    /// <summary>The name of a full backup's copy beside the snapshots, while the restore runs.</summary>
    public const string DownloadName = "restore-download";

    private const int MarkerBytesMax = 4096;

    /// <summary>
    /// The marker's text. A restore deletes only the files of one with the same text, so released texts must
    /// not change.
    /// </summary>
    public string Marker { get; init; } =
        "A restore from a backup target was begun and not ended. Run it again.\n";

    /// <summary>Opens the disk of the snapshots, for a log's disk that is no folder.</summary>
    public Func<IDisk>? Snapshots { get; init; }

    public bool IsMarked => log.List().Contains(SegmentedLog.RestoreMarker);

    /// <summary>What the directory has that a restore must not replace; null if there is nothing.</summary>
    public string? Contents
    {
        get
        {
            if (!IsMarked) return FindData();

            // A crash may have torn the marker. Then nothing else has changed yet.
            var found = ReadMarker();
            if (found == Marker || (Marker.StartsWith(found, StringComparison.Ordinal) && FindData() is null))
                return null;

            return $"a file '{SegmentedLog.RestoreMarker}' that this restore did not create"
                + (found.Length == 0 ? "" : $" ({found.Trim().ReplaceLineEndings(" ")})");
        }
    }

    /// <summary>Says that a directory has something that must stay.</summary>
    public static OperationRefusedException NotEmpty(
        string directory, string contents, string advice = "Use") => new(
        $"The directory {directory} is not empty: it contains {contents}. A restore creates a new "
        + $"server's data and replaces nothing. {advice} an empty directory. Nothing was changed.");

    /// <summary>The log's disk as a node sees it after <see cref="End"/>.</summary>
    public static IDisk Unmarked(IDisk log) => new WithoutMarker(log);

    /// <exception cref="OperationRefusedException">The directory has something that must stay.</exception>
    public void RequireEmpty()
    {
        if (Contents is not { } contents) return;

        throw IsMarked
            ? NotEmpty(log.Location, contents, "Repeat the interrupted restore with its arguments, or use")
            : NotEmpty(log.Location, contents);
    }

    /// <summary>
    /// Marks the directory, and deletes the files of an empty server or an earlier attempt.
    /// </summary>
    /// <returns>The disk of the snapshots, which the caller disposes.</returns>
    /// <exception cref="OperationRefusedException">The directory has something that must stay.</exception>
    public IDisk Begin()
    {
        RequireEmpty();
        if (!IsMarked || ReadMarker() != Marker) Mark();
        foreach (var name in log.List().Where(SetAside.IsOfLog)) log.Delete(name);
        log.SyncDirectory();

        var snapshots = Snapshots?.Invoke() ?? FileDisk.Below(log.Location, SnapshotFileNames.Directory);
        try
        {
            foreach (var name in snapshots.List())
                if (SnapshotStore.IsOwnFile(name) || name == DownloadName)
                    snapshots.Delete(name);
            snapshots.SyncDirectory();
            return snapshots;
        }
        catch
        {
            snapshots.Dispose();
            throw;
        }
    }

    /// <summary>Lets nodes use the directory. All else must be durable.</summary>
    public void End()
    {
        log.Delete(SegmentedLog.RestoreMarker);
        log.SyncDirectory();
    }

    private void Mark()
    {
        using (var marker = log.Create(SegmentedLog.RestoreMarker))
        {
            marker.Write(0, Encoding.ASCII.GetBytes(Marker));
            marker.Sync();
        }

        log.SyncDirectory();
    }

    private string ReadMarker()
    {
        using var marker = log.Open(SegmentedLog.RestoreMarker);
        var bytes = new byte[(int)Math.Min(marker.Length, MarkerBytesMax)];
        return Encoding.ASCII.GetString(bytes, 0, marker.Read(0, bytes)).TrimEnd('\0');
    }

    private string? FindData()
    {
        if (Snapshots is null) return FindDataInFolder();

        using var snapshots = Snapshots();
        return Unmarked(log).List().Concat(snapshots.List()).FirstOrDefault();
    }

    // A server that has started empty leaves files, but no entry.
    private string? FindDataInFolder()
    {
        using var files = ReadOnlyDisk.Unlocked(log.Location);
        using var snapshots = files.HasDirectory(SnapshotFileNames.Directory)
            ? ReadOnlyDisk.Unlocked(Path.Combine(log.Location, SnapshotFileNames.Directory))
            : null;
        var report = DataDirectory.Inspect(Unmarked(files), snapshots);
        if (report.Verdict == DataVerdict.NotData)
            return ReadOnlyDisk.NamesIn(log.Location).FirstOrDefault(name =>
                name is not ("lost+found" or SegmentedLog.RestoreMarker or SnapshotFileNames.Directory));

        var isEmpty = report is { Verdict: DataVerdict.Valid, Snapshots: [] }
            && report.LogLast == EntryId.Zero
            && DamagedDirectory.OldDataOf(log.Location).Find() is null;
        return isEmpty ? null : "a server's data";
    }

    private sealed class WithoutMarker(IDisk disk) : IDisk
    {
        public string Location => disk.Location;

        public IReadOnlyList<string> List() =>
            [.. disk.List().Where(name => name != SegmentedLog.RestoreMarker)];

        public IDiskFile Open(string name) => disk.Open(name);

        public IDiskFile Create(string name) => disk.Create(name);

        public void Rename(string from, string to) => disk.Rename(from, to);

        public void Delete(string name) => disk.Delete(name);

        public void SyncDirectory() => disk.SyncDirectory();

        public void Dispose()
        {
        }
    }
}
