using RaftAkka.Log;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>
/// The directory that an operator has named: an application's, with a folder for each group, or one group's.
/// </summary>
internal sealed class ServerDirectory(string path)
{
    private static readonly string[] FolderNames =
        [JournalDirectory.JournalFolder, JournalDirectory.StoreFolder];

    private readonly JournalDirectory _own = new(path);

    public string FullPath => _own.FullPath;

    /// <summary>Whether it has the folder of a group, and no log of its own.</summary>
    public bool HasFolders => !_own.HasLog && Folders.Count > 0;

    /// <summary>The directory of each group, the journal first.</summary>
    public IReadOnlyList<string> Groups => HasFolders ? Folders : [path];

    /// <summary>The application's directory, if this is a group's folder beside the other's.</summary>
    public string? Application => IsNamedAsFolder && _own.Parent is { } parent && FolderNames.Any(
        name => name != Path.GetFileName(FullPath) && Directory.Exists(Path.Combine(parent.FullPath, name)))
        ? parent.FullPath
        : null;

    private bool IsNamedAsFolder => FolderNames.Contains(Path.GetFileName(FullPath));

    private List<string> Folders =>
        [.. FolderNames.Select(name => Path.Combine(path, name)).Where(Directory.Exists)];

    /// <param name="only">The only group; null for all.</param>
    /// <exception cref="ToolException">The application would be left with half of a recovery.</exception>
    public IReadOnlyList<string> GroupsToRecover(GroupName? only)
    {
        if (only is { } name)
            return Groups.Where(folder => StoredIdentity.In(folder)?.Group == name).ToList() is [_] found
                ? found
                : throw ToolException.Usage($"{FullPath} has no log of group {name}. Nothing was changed.");

        return HasFolders || Application is null ? Groups : throw ToolException.Usage(
            $"{FullPath} is one of an application's two groups. Nothing was changed. Give --data "
            + $"{Application} to recover both, or name one with --group.");
    }

    /// <summary>Where a restore puts one group.</summary>
    /// <param name="isLeases">Whether the group is that of the leases.</param>
    /// <param name="isOfApplication">Whether to take an empty directory for an application's.</param>
    /// <exception cref="ToolException">A server would start beside the restored group.</exception>
    public string PlaceOf(bool isLeases, bool isOfApplication)
    {
        var folder = isLeases ? JournalDirectory.StoreFolder : JournalDirectory.JournalFolder;
        if (!HasFolders && Path.GetFileName(FullPath) == folder) return FullPath;
        if (!HasFolders && !isOfApplication) return FullPath;

        RequireApplication();
        return Path.Combine(FullPath, folder);
    }

    /// <exception cref="ToolException">It is the directory of one group.</exception>
    public void RequireApplication()
    {
        if (!HasFolders && Application is { } above)
            throw ToolException.Usage(
                $"{FullPath} is the folder of one group. Nothing was changed. Give the application's "
                + $"directory: --data {above}.");
        if (_own.HasLog)
            throw ToolException.Usage(
                $"The directory {FullPath} has a server's data. A restore replaces nothing. Use an empty "
                + "directory. Nothing was changed.");
    }
}
