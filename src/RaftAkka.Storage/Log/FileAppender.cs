namespace RaftAkka.Log;

/// <summary>
/// Writes a large file from its start, and syncs it on the way. A single sync of hundreds of megabytes would
/// delay the syncs of a log on the same disk. The caller syncs the end.
/// </summary>
/// <param name="file">An empty file.</param>
/// <param name="onSynced">Gets the file's length after each of these syncs.</param>
internal sealed class FileAppender(IDiskFile file, Action<long>? onSynced = null)
{
    private const long SyncEveryBytes = 8 * 1024 * 1024;

    private long _synced;

    public long Length { get; private set; }

    /// <exception cref="DiskException">The disk failed.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        file.Write(Length, bytes);
        Length += bytes.Length;
        if (Length - _synced < SyncEveryBytes) return;

        file.Sync();
        _synced = Length;
        onSynced?.Invoke(Length);
    }
}
