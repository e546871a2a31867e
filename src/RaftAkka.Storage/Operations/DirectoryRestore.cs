using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Operations;

/// <summary>
/// Restores the groups of a backup target into a stopped server's directory. A single group gets the
/// directory itself. Several get a folder each.
/// </summary>
/// <param name="target">The target, which is only read.</param>
internal sealed class DirectoryRestore(IBackupTarget target)
{
    /// <summary>
    /// Maps group names to folder names, if there are several groups. Default: the group's name.
    /// </summary>
    public Func<string[], string[]> FoldersOf { get; init; } = groups => groups;

    /// <summary>The restore point; null for each group's latest restorable state.</summary>
    public RestoreGoal? Goal { get; init; }

    /// <inheritdoc cref="TargetRestore.Progress"/>
    public RestoreProgress? Progress { get; init; }

    /// <summary>The only group to restore; null for all.</summary>
    public GroupName? Group { get; init; }

    /// <inheritdoc cref="TargetRestore.Cluster"/>
    public ClusterId? Cluster { get; init; }

    /// <inheritdoc cref="TargetRestore.Choices"/>
    public RestoreChoices Choices { get; init; }

    /// <summary>
    /// Called when a whole target is restored. Throws if a group that the others need is missing.
    /// </summary>
    public Action<IReadOnlyList<BackupCatalogue>> RequireAllGroups { get; init; } = _ => { };

    /// <summary>Lists the backups in a target, for each group or for only one.</summary>
    /// <exception cref="UnusableBackupException">The target has no such backups.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public static IReadOnlyList<BackupCatalogue> CataloguesOf(
        IBackupTarget target, GroupName? only, CancellationToken cancellation)
    {
        var listing = target.List("", cancellation);
        var groups = BackupCatalogue.GroupsIn(listing);
        if (groups.Count == 0)
            throw new UnusableBackupException(
                $"There are no backups in {target.Location}. Name the backup target as the servers' settings "
                + "have it, without the folder of a group.");
        if (only is { } group && !groups.Contains(group))
            throw new UnusableBackupException(
                $"{target.Location} has no backups of group {group}, only of "
                + $"{string.Join(" and ", groups)}.");

        return [.. (only is { } one ? [one] : groups).Select(name => new BackupCatalogue(name, listing))];
    }

    /// <summary>Restores the groups. No node can use any of them until all are written.</summary>
    /// <returns>Each group with its directory.</returns>
    /// <exception cref="OperationRefusedException">
    /// A directory is not empty, or the operator has not chosen whether to repeat later erasures.
    /// </exception>
    /// <exception cref="UnusableBackupException">
    /// The backups do not cover the restore point, or an object is damaged.
    /// </exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    /// <exception cref="DiskException">A disk failed, or a node uses a directory.</exception>
    public IReadOnlyList<(string Directory, RestoredGroup Group)> Run(
        string directory, ServerId server, CancellationToken cancellation)
    {
        var catalogues = CataloguesOf(target, Group, cancellation);
        if (Group is null)
        {
            RequireAllGroups(catalogues);
            RequireGroupsOfPosition(catalogues);
        }

        var goal = Goal ?? new RestoreGoal.Latest();
        var restores = catalogues.Select(one => new TargetRestore(target, one, goal, catalogues, cancellation)
        {
            Cluster = Cluster,
            Choices = Choices,
            Progress = Progress,
        }).ToList();
        foreach (var restore in restores) restore.RequireChoice(cancellation);

        List<IDisk> logs = [];
        List<IDisk> snapshots = [];
        try
        {
            if (catalogues.Count > 1) RefuseOneGroupsDirectory(directory, catalogues);
            string[] groups = [.. catalogues.Select(group => group.Group.Value)];
            foreach (var folder in groups.Length == 1 ? [""] : FoldersOf(groups))
                logs.Add(FileDisk.At(Path.Combine(directory, folder)));

            var places = logs.ConvertAll(log => new RestoreDirectory(log));
            foreach (var place in places) place.RequireEmpty();
            foreach (var place in places) snapshots.Add(place.Begin());

            List<(string, RestoredGroup)> restored = [];
            for (var i = 0; i < restores.Count; i++)
                restored.Add(
                    (logs[i].Location, restores[i].WriteTo(logs[i], snapshots[i], server, cancellation)));

            foreach (var place in places) place.End();
            return restored;
        }
        finally
        {
            foreach (var disk in snapshots.Concat(logs)) disk.Dispose();
        }
    }

    private void RequireGroupsOfPosition(IReadOnlyList<BackupCatalogue> catalogues)
    {
        foreach (var part in (Goal as RestoreGoal.Position)?.Parts ?? [])
            if (catalogues.All(stored => stored.Group != part.Group))
                throw new UnusableBackupException(
                    $"The position names group {part.Group}, of which {target.Location} has no backups. If "
                    + "the target is a copy, complete it. To restore one group, run restore with --group "
                    + $"{catalogues[0].Group}.");
    }

    // Rejects a single-group server's directory: that server would ignore the groups' folders and start
    // empty.
    private void RefuseOneGroupsDirectory(string directory, IEnumerable<BackupCatalogue> catalogues)
    {
        if (ReadOnlyDisk.NamesIn(directory).Any(SetAside.IsOfLog))
            throw new OperationRefusedException(
                $"The directory {Path.GetFullPath(directory)} has the log of one group, but "
                + $"{target.Location} has the groups "
                + $"{string.Join(" and ", catalogues.Select(group => group.Group))}. Choose one "
                + "with --group, or name the directory that has a folder for each. Nothing was changed.");

        DirectoryHandle.Create(directory);   // For its owner only, which a missing parent would not be.
    }
}
