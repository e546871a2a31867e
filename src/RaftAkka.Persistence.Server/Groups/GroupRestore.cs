using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>Restores each group of a backup to the folder in which its server will look for it.</summary>
/// <param name="directory">The directory of the application, or of a journal alone.</param>
/// <param name="server">The server's id.</param>
/// <param name="console">The tool's output streams.</param>
internal sealed class GroupRestore(ServerDirectory directory, ServerId server, ToolConsole console)
{
    /// <summary>Whether the directory is that of a journal without WithRaftCluster.</summary>
    public bool IsPlain { get; init; }

    /// <summary>The one group to restore from a target, or the new name for a backup file's group.</summary>
    public GroupName? Group { get; init; }

    /// <param name="location">The backup target.</param>
    /// <param name="cluster">The new cluster id; null to keep the old one.</param>
    /// <param name="goal">Where the restore ends; null for the latest point in time.</param>
    /// <param name="choices">For a journal: whether it starts paused, and later erases are repeated.</param>
    /// <param name="stop">Interrupts the restore.</param>
    public void FromTarget(
        string location, ClusterId? cluster, RestoreGoal? goal, RestoreChoices choices,
        CancellationToken stop)
    {
        using var target = BackupsVerbs.Open(location, console.Error.WriteLine);
        var catalogues = DirectoryRestore.CataloguesOf(target, only: null, stop);
        if (Group is null) new MissingGroups(target).RefuseForApplication(catalogues);

        GroupName[] stored = [.. catalogues.Select(group => group.Group)];
        var chosen = Group is { } only ? [only] : stored;
        var hasLeases = stored.Contains(GroupFinder.Leases);
        if (chosen.Length > 1 && (IsPlain || chosen.Length > 2 || !hasLeases))
            throw ToolException.Usage(
                $"{location} has the groups {string.Join(" and ", stored)}, and the directory takes only a "
                + "journal, with or without its leases. Nothing was changed. Choose one with --group.");

        var leases = Path.Combine(directory.FullPath, JournalDirectory.StoreFolder);
        if (Group is null && !hasLeases && !IsPlain && Directory.Exists(leases))
            throw ToolException.Failed(
                $"{leases} shows that the application has leases, but {location} has no backups of them. "
                + "Nothing was changed. If the target is a copy, complete it. To restore only the journal, "
                + $"add --group {stored[0]}.");

        var place = directory.FullPath;
        if (chosen is [var one])
            place = Prepare(isLeases: one == GroupFinder.Leases, isOfApplication: hasLeases, cluster);
        else
            directory.RequireApplication();

        var restore = new DirectoryRestore(target)
        {
            Goal = goal,
            Progress = BackupsVerbs.Progress(console),
            Group = Group,
            Cluster = cluster,
            Choices = choices,
            FoldersOf = GroupFolders.Of,
        };
        BackupsVerbs.Report(restore.Run(place, server, stop), console);
        if (!IsPlain && chosen.Length < stored.Length && hasLeases) WarnOfMissingGroup(place, stored);
        if (!IsPlain && !hasLeases && OtherFolderOf(place) is null)
            console.Error.WriteLine(
                "The target has no leases, so this is the layout of a journal alone. For WithRaftCluster, "
                + $"empty the directory, and restore with --data {Path.Combine(place, "journal")}.");
        if (cluster is { } name) console.Error.WriteLine(Renaming(name));
        console.Error.WriteLine(BackupsVerbs.NextSteps(JournalAdvice.Tool));
    }

    /// <param name="file">The backup file.</param>
    /// <param name="cluster">The new cluster id; null to keep the old one.</param>
    /// <param name="choices">For a journal: whether it starts paused, and later erases are repeated.</param>
    public void FromFile(string file, ClusterId? cluster, RestoreChoices choices)
    {
        var full = Path.GetFullPath(file);
        using var folder = ReadOnlyDisk.Unlocked(Path.GetDirectoryName(full)!);
        var backup = Backup.OpenNamed(folder, Path.GetFileName(full));
        var isJournal = backup.IsJournal;
        if (!isJournal && (Group ?? backup.Group) != GroupFinder.Leases)
            throw ToolException.Usage(
                $"{file} is a backup of group {backup.Group}, which is neither a journal nor the leases of "
                + "an application. Nothing was changed. Restore it with raftakka.");

        Restoration.RefuseName(backup, cluster);
        var place = Prepare(isLeases: !isJournal, isOfApplication: true, cluster);
        DataVerbs.RestoreFile(file, place, cluster, server, Group, choices, console);
        var layout = place == directory.FullPath
            ? null
            : $"This is the layout of WithRaftCluster. For a journal alone, data-directory is {place}.";
        var lacksLeases = isJournal && layout is not null;
        if (cluster is not { } name)
        {
            console.Error.WriteLine($"{BackupsVerbs.NextSteps(JournalAdvice.Tool)} {layout}".TrimEnd());
            if (lacksLeases) console.Error.WriteLine($"{LeasesNeedNewTarget} {LeasesNeedInit}");
            return;
        }

        console.Error.WriteLine(Renaming(name));
        console.Error.WriteLine(
            "Restore the file on each server, with another --id, and give them a new backup target. "
            + (layout ?? $"If they then wait to be bootstrapped, run '{JournalAdvice.Tool} init'."));
        if (lacksLeases) console.Error.WriteLine(LeasesNeedInit);
    }

    private static string LeasesNeedNewTarget =>
        "The file holds only the journal. Unless you restore the leases too, they begin empty, which a "
        + "target with their backups does not allow. So give the application a new backup target.";

    private static string LeasesNeedInit =>
        $"If auto-initialize is off, or the list of servers has 'dns:', run '{JournalAdvice.Tool} init' with "
        + "--seed and --cluster after the start, to create the group of the leases.";

    private static string Renaming(ClusterId cluster) =>
        $"Set cluster-id, or the option Cluster, to {cluster} on every server and client.";

    private static string? OtherFolderOf(string place) => Path.GetFileName(place) switch
    {
        JournalDirectory.JournalFolder => Path.Combine(place, "..", JournalDirectory.StoreFolder),
        JournalDirectory.StoreFolder => Path.Combine(place, "..", JournalDirectory.JournalFolder),
        _ => null,
    } is { } other ? Path.GetFullPath(other) : null;

    private string Prepare(bool isLeases, bool isOfApplication, ClusterId? cluster)
    {
        if (IsPlain) return directory.FullPath;

        // Both groups must have the same cluster id. Otherwise the application would reject one of them, or
        // wait for a journal that the old leases remember.
        var place = directory.PlaceOf(isLeases, isOfApplication);
        if (cluster is not null && OtherFolderOf(place) is { } other && StoredIdentity.In(other) is { } kept
            && kept.Cluster != cluster)
            throw ToolException.Usage(
                $"{other} has data of cluster {kept.Cluster}, and cannot serve beside a group of cluster "
                + $"{cluster}. Nothing was changed. Move it away, too, or use an empty directory.");

        // Create the parent with owner-only permissions, which it would not get if it were created
        // implicitly.
        if (place != directory.FullPath) DirectoryHandle.Create(directory.FullPath);
        return place;
    }

    private void WarnOfMissingGroup(string place, GroupName[] stored)
    {
        if (OtherFolderOf(place) is { } other && StoredIdentity.In(other) is null)
            console.Warn([
                $"{other} has no data. Unless other servers still have that group, the application will wait "
                + $"for it: restore it with --group {stored.First(group => group != Group)}.",
            ]);
    }
}
