using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>Bounds the space that one file and its write-ahead log take while the view writes.</summary>
internal sealed class FileBounds(ViewFile file, ViewDisk disk)
{
    private static readonly TimeSpan WaitMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(4);

    // The file's size when the disk last had space beyond its reserve.
    private long? _bytesWithSpace;

    private long _logBytesMax = FileConnection.LogBytesKept;
    private TimeSpan _wait = WaitMin;

    /// <summary>
    /// Whether the view should switch to a copy of the file. That frees the write-ahead log if some reader is
    /// always open, for example when each reader waits for a later query, which waits for the next batch.
    /// </summary>
    public bool NeedsCopy { get; set; }

    /// <summary>Call it before each batch.</summary>
    /// <param name="isCopied">
    /// Whether a rewrite reads the file, so that its write-ahead log cannot be reset.
    /// </param>
    /// <exception cref="IOException">The write-ahead log would grow into the reserve.</exception>
    public async Task ApplyAsync(bool isCopied)
    {
        var space = disk.Measure();
        if (MustEmptyLog(space) && (!isCopied || space.Bytes < 0))
        {
            await ViewThreads.RunLongAsync(() => EmptyLog(space)).ConfigureAwait(false);
            space = disk.Measure();
        }

        // The file may grow by only half the free space, because each new page is also in the write-ahead
        // log.
        var (bytes, growth) = (file.Bytes, Math.Max(space.Bytes, 0) / 2);
        if (_bytesWithSpace is null || growth >= space.Allowance) _bytesWithSpace = bytes;
        file.BytesMax = Math.Max(bytes + growth, _bytesWithSpace.Value + space.Allowance);
    }

    // SQLite resets its write-ahead log only when no reader is open, which never happens if queries overlap.
    private bool MustEmptyLog(ViewSpace space)
    {
        var bytes = file.LogBytes;
        if (bytes <= FileConnection.LogBytesKept)
            (_logBytesMax, _wait) = (FileConnection.LogBytesKept, WaitMin);

        return bytes > _logBytesMax || (bytes > 0 && space.Bytes < 0 && bytes >= space.Allowance);
    }

    private void EmptyLog(ViewSpace space)
    {
        if (file.TryEmptyLog(_wait)) return;
        if (space.Bytes < 0)
            throw new IOException(
                "Its write-ahead log cannot grow, because the rest of the disk is reserved, and cannot start "
                + "over while a query or a transaction is open. End that, or give the disk more space");

        NeedsCopy = file.IsBuilt && file.Bytes < space.Bytes
            && file.LogBytes > Math.Max(file.Bytes, 2 * FileConnection.LogBytesKept);

        // Raise the threshold, so that one long reader does not cause an attempt before every batch. Other
        // queries have to wait during each attempt.
        _logBytesMax = 2 * file.LogBytes;
        _wait = _wait < WaitMax ? 2 * _wait : WaitMax;
    }
}
