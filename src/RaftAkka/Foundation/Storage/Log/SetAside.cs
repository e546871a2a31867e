using RaftAkka.Protocol.Membership;

namespace RaftAkka.Log;

/// <summary>Keeps a server's old data until its replacement votes.</summary>
internal interface IOldData
{
    /// <summary>Where the old data is; null if there is none.</summary>
    string? Find();

    /// <summary>
    /// Moves files of the log there, and all snapshots and states, durably. Can be repeated after a crash.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    void Take(IReadOnlyList<string> logFiles, string label);

    /// <summary>Starts to delete all old data, and reports a failure from any thread.</summary>
    void Delete(Action<Exception> failed);
}

/// <summary>
/// Empties a data directory for a new log. While only a part of the old data is there, a marker file keeps
/// every release from using it. This one takes the marker for damage, so the repair starts over.
/// </summary>
internal static class SetAside
{
    private const string Prefix = "setting-aside-";

    public static bool IsMarker(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <param name="disk">The log's directory.</param>
    /// <param name="oldData">Takes the files.</param>
    /// <param name="newDisk">The id of the new log, which names the place of the old data.</param>
    public static void Run(IDisk disk, IOldData oldData, DiskId newDisk)
    {
        var names = disk.List();
        var marker = names.FirstOrDefault(IsMarker) ?? Prefix + newDisk;
        disk.Create(marker).Dispose();
        disk.SyncDirectory();
        oldData.Take([.. names.Where(IsOfLog)], marker[Prefix.Length..]);
        disk.Delete(marker);
        disk.SyncDirectory();
    }

    public static bool IsOfLog(string name) =>
        SegmentHeader.TryParseName(name, out _) || SegmentHeader.IsUnfinished(name)
            || name == ControlFile.Name;
}
