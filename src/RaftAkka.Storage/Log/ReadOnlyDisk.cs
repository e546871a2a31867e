using RaftAkka.Platform;

namespace RaftAkka.Log;

/// <summary>
/// A directory that is only read. Operations that would change it succeed without an effect, so that a
/// recovery can run on it and report its result. Read access to the files is sufficient.
/// </summary>
internal sealed class ReadOnlyDisk : IDisk
{
    private readonly DirectoryHandle _directory;

    private ReadOnlyDisk(DirectoryHandle directory) => _directory = directory;

    /// <inheritdoc/>
    public string Location => _directory.Location;

    /// <summary>
    /// Opens a directory, shared with other readers. Meanwhile no node can open it. Fails with <see
    /// cref="DiskFailure.Locked"/> if a node has the directory open, because its files change.
    /// </summary>
    /// <exception cref="DiskException">The directory is in use, missing, or not readable.</exception>
    public static ReadOnlyDisk At(string directory)
    {
        var opened = DirectoryHandle.Open(directory);
        try
        {
            if (opened.TryLock(isExclusive: false)) return new ReadOnlyDisk(opened);
            throw new DiskException($"The directory {opened.Location} is in use by a running node.", DiskFailure.Locked);
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    /// <summary>Opens a directory without a lock, if it does not belong to a node.</summary>
    public static ReadOnlyDisk Unlocked(string directory) => new(DirectoryHandle.Open(directory));

    /// <summary>Whether a name is a subdirectory.</summary>
    public bool HasDirectory(string name) => _directory.HasDirectory(name);

    /// <summary>
    /// The names of all entries in a directory, including directories; empty if the directory does not exist.
    /// </summary>
    public static IReadOnlyList<string> NamesIn(string directory)
    {
        try
        {
            using var opened = DirectoryHandle.Open(directory);
            return opened.Names();
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound)
        {
            return [];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => _directory.Files();

    /// <inheritdoc/>
    public IDiskFile Open(string name) => new ReadOnlyFile(_directory.OpenFile("open", name, OpenFlags.Read));

    /// <inheritdoc/>
    public IDiskFile Create(string name) =>
        throw new DiskException($"create {name}: {Location} is open for reading only", DiskFailure.Refused);

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
    }

    /// <inheritdoc/>
    public void SyncDirectory()
    {
    }

    /// <inheritdoc/>
    public void Dispose() => _directory.Dispose();

    /// <summary>A file, or its part before an end.</summary>
    public sealed class ReadOnlyFile(IDiskFile file, long end = long.MaxValue) : IDiskFile
    {
        public long Length => Math.Min(file.Length, end);

        public void Allocate(long length)
        {
        }

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer[..(int)Math.Clamp(end - offset, 0, buffer.Length)]);

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
        }

        public void Sync()
        {
        }

        public void Dispose() => file.Dispose();
    }
}
