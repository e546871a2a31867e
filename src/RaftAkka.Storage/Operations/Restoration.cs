using System.Globalization;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// Creates the data of a new server in a <see cref="RestoreDirectory"/>. A verified full backup becomes the
/// snapshot, and the entries after it become the log. A backup file is the case of one full backup without
/// entries; <see cref="TargetRestore"/> chooses both from a target.
/// </summary>
/// <remarks>
/// The session table is restored, too, so that a client that repeats a command gets its first result. The old
/// members are not restored, because the settings of the new servers name the new ones. The new cluster
/// starts in the last entry's term, in which none of its servers has voted.
/// </remarks>
internal static class Restoration
{
    private const int CopyBytes = 64 * 1024;

    /// <summary>Restores a backup into a directory, which is created if it is missing.</summary>
    /// <remarks>
    /// If the cluster gets a new name, restore every server. Otherwise the new cluster replaces the old one,
    /// as in a restore from a backup target: restore one server, and start the others empty.
    /// </remarks>
    /// <returns>The snapshot with which the new server starts.</returns>
    /// <exception cref="OperationRefusedException">
    /// The directory is not empty, or the new cluster has the name of the old one.
    /// </exception>
    /// <exception cref="DamagedSnapshotException">The file is damaged, or is not a backup.</exception>
    /// <exception cref="UnusableLogException">The file has an unknown format.</exception>
    /// <exception cref="DiskException">A disk failed.</exception>
    public static StoredSnapshot Run(
        string file, string directory, ClusterId? cluster, ServerId server, GroupName? group = null,
        RestoreChoices choices = default)
    {
        var full = Path.GetFullPath(file);
        using var place = ReadOnlyDisk.Unlocked(Path.GetDirectoryName(full)!);
        var backup = Backup.OpenNamed(place, Path.GetFileName(full));
        RefuseName(backup, cluster);

        // Check before taking the lock, so that a running server's directory is reported as not empty.
        var names = ReadOnlyDisk.NamesIn(directory);
        if (!names.Contains(SegmentedLog.RestoreMarker) && names.FirstOrDefault(name => name != "lost+found") is { } other)
            throw RestoreDirectory.NotEmpty(Path.GetFullPath(directory), other);

        using var data = FileDisk.At(directory);
        return Run(backup, data, openSnapshots: null, cluster, server, new LogSettings(), group, choices);
    }

    /// <summary>
    /// Restores a backup to open disks. The first one must be empty, or contain an unfinished restore.
    /// </summary>
    public static StoredSnapshot Run(
        Backup backup, IDisk data, Func<IDisk>? openSnapshots, ClusterId? cluster, ServerId server, LogSettings settings,
        GroupName? group = null, RestoreChoices choices = default)
    {
        RefuseName(backup, cluster);
        var identity = new LogIdentity(cluster ?? backup.Cluster, group ?? backup.Group, server);
        var directory = new RestoreDirectory(data)
        {
            Snapshots = openSnapshots,
            Marker = string.Create(CultureInfo.InvariantCulture,
                $"A restore was begun and not ended. Run it again.\n{backup.Snapshot.Checksum:x8} into {identity.Cluster} as {server}\n"),
        };

        using var snapshots = directory.Begin();
        var restored = WriteState(backup, snapshots, identity);
        LeaderCommand[] appended =
            backup.IsJournal && choices.PauseOf(keepsName: cluster is null) is { } pause ? [pause] : [];
        WriteLog(data, identity, restored.Last, entries: [], appended, settings);
        if (cluster is null)
            WriteNote(snapshots, new(restored.Last, backup.Founding, [backup.Founding]), appended);
        directory.End();
        return restored;
    }

    /// <summary>Writes a backup as a server's snapshot, without the members.</summary>
    public static StoredSnapshot WriteState(Backup backup, IDisk snapshots, LogIdentity identity)
    {
        if (backup.ReadLabel().LastOffset is { } offset)
        {
            // Committing the snapshot syncs the directory, which also makes this file's name durable.
            using var marker = snapshots.Create(OffsetMarker.Name);
            new OffsetMarker(offset, backup.Snapshot.Last.Index).WriteTo(marker);
            marker.Sync();
        }

        // Write no marker for StateKind.Application: a wrapper around a built-in state machine has that label
        // too.
        var kind = backup.Snapshot.Head.Label.Kind;
        if (kind != StateKind.Application) KindMarker.Create(snapshots, kind);

        return WriteSnapshot(backup, snapshots, identity);
    }

    /// <summary>Writes a new log that starts after a snapshot, in the term of its last entry.</summary>
    /// <remarks>
    /// The restore's own commands follow the backed-up entries. So every server applies them once, before any
    /// command of a client.
    /// </remarks>
    /// <returns>The last backed-up entry.</returns>
    public static EntryId WriteLog(
        IDisk data, LogIdentity identity, EntryId snapshot, IEnumerable<LogEntry> entries,
        IEnumerable<LeaderCommand> appended, LogSettings settings)
    {
        using var journal = SegmentedLog.Open(
            RestoreDirectory.Unmarked(data), identity, settings, new DiskId(Incarnations.Draw()));
        journal.Append(new HardState(snapshot.Term, Vote: null));
        journal.Compact(snapshot);
        foreach (var entry in entries)
        {
            if (entry.Term > journal.Contents.HardState.Term) journal.Append(new HardState(entry.Term, Vote: null));
            journal.Append(entry);
        }

        var last = journal.Contents.Last;
        foreach (var command in appended)
            journal.Append(LogEntry.Create(
                new EntryId(last.Term, journal.Contents.Last.Index.Next), EntryKind.LeaderCommand,
                command.Encode()));

        journal.Sync();
        journal.Finish();
        return last;
    }

    /// <summary>
    /// Writes the note that lets the restored server bootstrap the new cluster and keeps old servers out of
    /// it.
    /// </summary>
    public static void WriteNote(IDisk snapshots, RestoreNote note, IEnumerable<LeaderCommand> appended)
    {
        // One bit per command kind is enough, because restores with the same choices append the same
        // commands.
        var kinds = appended.Aggregate(0, (bits, command) => bits | (1 << (int)command.Kind));
        (note with { Appended = (byte)kinds }).WriteTo(snapshots);
        snapshots.SyncDirectory();
    }

    /// <exception cref="OperationRefusedException">The new cluster could be confused with the old one.</exception>
    public static void RefuseName(Backup backup, ClusterId? cluster)
    {
        if (cluster is null && backup.Founding == FoundingId.None)
            throw new OperationRefusedException(
                "The backup has no founding id, which would tell the servers of its cluster from the new ones. Give the new "
                + "cluster a name of its own with --cluster. Nothing was changed.");
        if (backup.Cluster == cluster)
            throw new OperationRefusedException(
                $"The backup comes from cluster '{cluster}', and the new cluster needs another name: an old server that comes "
                + "back with the same name would have a different history of the same entries. Choose a new name for the "
                + "servers and their clients. To keep the name, restore one server without --cluster. Nothing was changed.");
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
}
