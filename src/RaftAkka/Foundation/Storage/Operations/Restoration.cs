using System.Globalization;
using System.Text;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// Creates the data of a new server from a backup, which is a snapshot file. The steps: verify the whole
/// backup; write a marker file, with which no node starts; write the snapshot with the new cluster's name,
/// and a log that starts after it; delete the marker. A crash before the last step leaves files that no node
/// uses and the next restore deletes. After the last step the data is complete.
/// </summary>
/// <remarks>
/// The session table is restored, too, so that a client that repeats a command gets its first result. The old
/// members are not restored, because the settings of the new servers name the new ones. The new cluster
/// starts in the last entry's term, in which none of its servers has voted.
/// </remarks>
internal static class Restoration
{
    private const int MarkBytesMax = 4096;
    private const int CopyBytes = 64 * 1024;

    /// <summary>Restores a backup into a directory, which is created if it is missing.</summary>
    /// <returns>The snapshot with which the new server starts.</returns>
    /// <exception cref="OperationRefusedException">
    /// The directory is not empty, or the new cluster has the name of the old one.
    /// </exception>
    /// <exception cref="DamagedSnapshotException">The file is damaged, or is not a backup.</exception>
    /// <exception cref="UnusableLogException">The file has an unknown format.</exception>
    /// <exception cref="DiskException">A disk failed.</exception>
    public static StoredSnapshot Run(string file, string directory, ClusterId cluster, ServerId server, GroupName? group = null)
    {
        var full = Path.GetFullPath(file);
        using var place = ReadOnlyDisk.Unlocked(Path.GetDirectoryName(full)!);
        var backup = Backup.Open(place, Path.GetFileName(full));
        RefuseSameName(backup, cluster);

        var names = ReadOnlyDisk.NamesIn(directory);
        if (!names.Contains(SegmentedLog.RestoreMarker) && names.Any(name => name != "lost+found"))
            throw new OperationRefusedException(
                $"The directory {Path.GetFullPath(directory)} is not empty: it contains {names[0]}. A restore creates a new "
                + "server's data and replaces nothing. Use an empty directory. Nothing was changed.");

        using var data = FileDisk.At(directory);
        return Run(backup, data, () => FileDisk.Below(directory, SnapshotFileNames.Directory), cluster, server, new LogSettings(), group);
    }

    /// <summary>
    /// Restores a backup to open disks. The first one must be empty, or contain an unfinished restore.
    /// </summary>
    public static StoredSnapshot Run(
        Backup backup, IDisk data, Func<IDisk> openSnapshots, ClusterId cluster, ServerId server, LogSettings settings,
        GroupName? group = null)
    {
        RefuseSameName(backup, cluster);
        var identity = new LogIdentity(cluster, group ?? backup.Group, server);
        Mark(data, openSnapshots, string.Create(CultureInfo.InvariantCulture,
            $"A restore was begun and not ended. Run it again.\n{backup.Snapshot.Checksum:x8} into {cluster} as {server}\n"));
        using var snapshots = openSnapshots();
        CleanUp(data, snapshots);

        var restored = WriteState(backup, snapshots, identity);
        WriteLog(data, identity, restored.Last, entries: [], settings);
        data.Delete(SegmentedLog.RestoreMarker);
        data.SyncDirectory();
        return restored;
    }

    /// <summary>Writes a backup as a server's snapshot, without the members.</summary>
    public static StoredSnapshot WriteState(Backup backup, IDisk snapshots, LogIdentity identity)
    {
        if (backup.ReadLabel().LastOffset is { } offset)
        {
            // The snapshot's commit syncs the directory, and so this file's name.
            using var marker = snapshots.Create(OffsetMarker.Name);
            new OffsetMarker(offset, backup.Snapshot.Last.Index).WriteTo(marker);
            marker.Sync();
        }

        return WriteSnapshot(backup, snapshots, identity);
    }

    /// <summary>Writes a new log that starts after a snapshot, in the term of its last entry.</summary>
    /// <returns>That entry.</returns>
    public static EntryId WriteLog(
        IDisk data, LogIdentity identity, EntryId snapshot, IEnumerable<LogEntry> entries, LogSettings settings)
    {
        using var journal = SegmentedLog.Open(
            new WithoutMarker(data), identity, settings, new DiskId(Incarnations.Draw()));
        journal.Append(new HardState(snapshot.Term, Vote: null));
        journal.Compact(snapshot);
        foreach (var entry in entries)
        {
            if (entry.Term > journal.Contents.HardState.Term) journal.Append(new HardState(entry.Term, Vote: null));
            journal.Append(entry);
        }

        journal.Sync();
        journal.Finish();
        return journal.Contents.Last;
    }

    /// <exception cref="OperationRefusedException">The new cluster has the name of the old one.</exception>
    public static void RefuseSameName(Backup backup, ClusterId cluster)
    {
        if (backup.Cluster == cluster)
            throw new OperationRefusedException(
                $"The backup comes from cluster '{cluster}', and the new cluster needs another name: an old server that comes "
                + "back with the same name would have a different history of the same entries. Choose a new name for the "
                + "servers and their clients. Nothing was changed.");
    }

    // If the directory contains the marker of the same restore, the other files come from an earlier attempt
    // and are deleted. With any other marker, the files may be a server's data.
    private static void Mark(IDisk data, Func<IDisk> openSnapshots, string text)
    {
        if (data.List().Contains(SegmentedLog.RestoreMarker))
        {
            var found = MarkIn(data);
            if (found == text) return;

            // A crash may have interrupted writing the marker. Then there are no other files yet.
            var isAlone = text.StartsWith(found, StringComparison.Ordinal) && data.List().Count == 1 && IsEmpty(openSnapshots);
            if (!isAlone) throw OtherMarker(data, found);
        }

        using (var marker = data.Create(SegmentedLog.RestoreMarker))
        {
            marker.Write(0, Encoding.ASCII.GetBytes(text));
            marker.Sync();
        }

        data.SyncDirectory();
    }

    /// <summary>The text of a directory's marker.</summary>
    public static string MarkIn(IDisk data)
    {
        using var marker = data.Open(SegmentedLog.RestoreMarker);
        var bytes = new byte[(int)Math.Min(marker.Length, MarkBytesMax)];
        return Encoding.ASCII.GetString(bytes, 0, marker.Read(0, bytes)).TrimEnd('\0');
    }

    private static bool IsEmpty(Func<IDisk> openSnapshots)
    {
        using var snapshots = openSnapshots();
        return snapshots.List().Count == 0;
    }

    private static OperationRefusedException OtherMarker(IDisk data, string found) => new(
        $"{data.Location} contains a file '{SegmentedLog.RestoreMarker}' that this restore did not create"
        + (found.Length == 0 ? "" : $" ({found.Trim().ReplaceLineEndings(" ")})")
        + ", and other files. A restore deletes only the files of an interrupted restore with the same backup, "
        + "cluster and id, because others may be a server's data. Repeat the interrupted restore with the same "
        + "arguments, or use an empty directory. Nothing was changed.");

    // Deletes the files of an earlier attempt, if there was one.
    private static void CleanUp(IDisk data, IDisk snapshots)
    {
        foreach (var name in data.List())
            if (SegmentHeader.TryParseName(name, out _) || SegmentHeader.IsUnfinished(name) || name == ControlFile.Name)
                data.Delete(name);
        foreach (var name in snapshots.List())
            if (SnapshotFileNames.FinishedIn(name) is not null || SnapshotFileNames.IsUnfinished(name))
                snapshots.Delete(name);
        data.SyncDirectory();
        snapshots.SyncDirectory();
    }

    private static StoredSnapshot WriteSnapshot(Backup backup, IDisk snapshots, LogIdentity identity)
    {
        using var reader = backup.Read();
        var head = backup.Snapshot.Head with { Configuration = ReadOnlyMemory<byte>.Empty };
        using var writer = new SnapshotFileWriter(
            snapshots, identity, head, SnapshotFileNames.Of(head.Last), SnapshotFileNames.UnfinishedOf(head.Last));
        foreach (var section in (SnapshotSection[])[SnapshotSection.Sessions, SnapshotSection.Machine])
        {
            using var from = reader.Open(section);
            using var to = writer.Begin(section);
            from.CopyTo(to, CopyBytes);
        }

        reader.Finish();   // Verify again, because the file could have changed since the first verification.
        return writer.Commit();
    }

    /// <summary>Hides the marker from the log.</summary>
    internal sealed class WithoutMarker(IDisk disk) : IDisk
    {
        public string Location => disk.Location;

        public IReadOnlyList<string> List() => [.. disk.List().Where(name => name != SegmentedLog.RestoreMarker)];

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
