using RaftAkka.Protocol.Membership;

namespace RaftAkka.Log;

/// <summary>Keeps a server's old data until its replacement votes.</summary>
internal interface IOldData
{
    /// <summary>Where the old data is; null if there is none.</summary>
    string? Find();

    /// <summary>The disk id for which the server has asked, but has used no log yet; null if none.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    DiskId? FindReserved();

    /// <summary>
    /// Creates the place for old data, and durably notes the id there instead of any other.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    void Reserve(DiskId disk);

    /// <summary>Durably deletes that note.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    void EndReservation();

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

    /// <summary>
    /// Proves that the directory has room for a new log and a place for the old data, and reserves the new
    /// log's id. No data changes.
    /// </summary>
    /// <returns>
    /// The id that an earlier start has reserved, if it is usable; otherwise the proposed one.
    /// </returns>
    public static DiskId Prepare(IDisk disk, LogSettings settings, ReserveDisk request)
    {
        // A recovery deletes a file of this name, if a crash leaves it behind.
        var trial = SegmentHeader.UnfinishedNameOf(1);
        try
        {
            using var file = disk.Create(trial);
            file.Allocate(settings.BytesOfSegment(1));
        }
        finally
        {
            disk.Delete(trial);
        }

        var earlier = request.KeepsEarlier ? settings.OldData!.FindReserved() : null;
        var reserved = earlier ?? request.Proposal;
        settings.OldData!.Reserve(reserved);
        return reserved;
    }

    /// <param name="disk">The log's directory.</param>
    /// <param name="oldData">Takes the files.</param>
    /// <param name="label">Names the place of the old data.</param>
    public static void Run(IDisk disk, IOldData oldData, DiskId label)
    {
        var names = disk.List();
        var marker = names.FirstOrDefault(IsMarker) ?? Prefix + label;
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
