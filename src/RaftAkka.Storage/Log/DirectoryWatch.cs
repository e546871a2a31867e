namespace RaftAkka.Log;

/// <summary>
/// Checks that a restart would find the running log. On Unix, writes and syncs still succeed after a file was
/// deleted, so the log would notice nothing before its next segment.
/// </summary>
internal sealed class DirectoryWatch(IDisk disk, SegmentedLog log, LogErrors errors)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private bool _hasLeft;

    /// <exception cref="DiskException">The directory has no file of the log any more.</exception>
    public void ThrowIfDeleted()
    {
        if (IsProven(() => !disk.List().Any(SetAside.IsOfLog))) throw errors.DirectoryIsDeleted();
    }

    /// <param name="heals">Whether the server replaces such a segment by a snapshot.</param>
    /// <returns>The finding if the current segment is deleted; otherwise null.</returns>
    /// <exception cref="DiskException">It is deleted, and the server does not heal.</exception>
    public FindSegment? FindDeletedSegment(bool heals)
    {
        if (!IsProven(() => log.IsActiveDeleted)) return null;
        if (!heals) throw errors.SegmentIsDeleted(SegmentHeader.NameOf(log.Segments.Active));

        var failure = new ReadFailure(ReadFailureKind.Missing, "it was deleted while the log wrote to it");
        return new FindSegment(log.Segments.Active, failure, Drops: true);
    }

    /// <returns>Null unless the directory has left its path, or has returned, since the last call.</returns>
    public DirectoryMoved? FindMove()
    {
        if (disk.HasLeftItsPath == _hasLeft) return null;

        _hasLeft = !_hasLeft;
        return new DirectoryMoved(_hasLeft ? $"{disk.Problem}." : null);
    }

    // A lack of file descriptors or permissions says nothing about the files.
    private static bool IsProven(Func<bool> isDeleted)
    {
        try
        {
            return isDeleted();
        }
        catch (DiskException e)
        {
            return e.Failure == DiskFailure.NotFound;
        }
    }
}
