using RaftAkka.Platform;

namespace RaftAkka.Log;

/// <summary>
/// A directory of a real file system. A lock on the directory prevents another <see cref="FileDisk"/>, in
/// any process on this machine, from opening it; the kernel releases the lock when the process ends. File
/// names are resolved relative to the open directory, not to its path. Only their owner has access to new
/// directories and files.
/// </summary>
internal sealed class FileDisk : IDisk
{
    private readonly DirectoryHandle _directory;
    // A user's directory: any file names are allowed, and other users may place links there.
    private readonly bool _isShared;
    private readonly BackgroundDeletion _deletion = new();

    // Deleted files. Until the directory is synced, a crash may bring their names back, and then their
    // content must be complete. Also the lock for the list, as several actors use the disk of snapshots.
    private readonly List<OpenFile> _unlinked = [];

    private readonly bool _isOpenToOthers;

    private FileDisk(DirectoryHandle directory, bool isNew, bool isShared = false)
    {
        (_directory, _isShared) = (directory, isShared);
        _isOpenToOthers = !isShared && !isNew && directory.IsOpenToOthers;
    }

    /// <inheritdoc/>
    public string Location => _directory.Location;

    /// <inheritdoc/>
    public bool HasLeftItsPath => _directory.HasLeftItsPath;

    /// <inheritdoc/>
    public string? Problem =>
        HasLeftItsPath
            ? $"{Location} is no longer the directory that this server opened: it was moved or deleted, or another one "
                + "is mounted at this path. The server continues in the directory that it opened. Stop the server, move its "
                + "directory back to this path, and start it again. The files now at this path are not its data"
        : _isOpenToOthers
            ? $"the directory {Location} contains this server's data, and users other than its owner have access to it. "
                + $"The server does not change the mode. Unless this is intended, run: chmod 700 '{Location}'"
        : null;

    /// <summary>
    /// Opens a directory for exclusive use by this process. A missing directory is created, accessible only
    /// to its owner.
    /// </summary>
    /// <exception cref="DiskException">The directory is in use or cannot be opened.</exception>
    /// <exception cref="PlatformNotSupportedException">The operating system is not supported.</exception>
    public static FileDisk At(string directory, IFileSystem? fileSystem = null)
    {
        UnixSignals.IgnoreFileSize();
        var isNew = DirectoryHandle.Create(directory, fileSystem);
        return Locked(DirectoryHandle.Open(directory, fileSystem), isNew);
    }

    /// <summary>
    /// Opens a subdirectory of a data directory in the same way, and creates both if they are missing. The
    /// subdirectory may be a link to a directory elsewhere.
    /// </summary>
    public static FileDisk Below(string directory, string name)
    {
        UnixSignals.IgnoreFileSize();
        DirectoryHandle.Create(directory);
        using var above = DirectoryHandle.Open(directory);
        return Locked(above.OpenOrCreateBelow(name, out var isNew), isNew);
    }

    /// <summary>
    /// Opens the directory of a user's file. It must exist, is not locked, and any file names are allowed.
    /// </summary>
    public static FileDisk Beside(string file)
    {
        var location = Path.GetDirectoryName(Path.GetFullPath(file))
            ?? throw new ArgumentException($"'{file}' is not a file name", nameof(file));
        return new FileDisk(DirectoryHandle.Open(location), isNew: false, isShared: true);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => _directory.Files();

    /// <inheritdoc/>
    public IDiskFile Open(string name) => _directory.OpenFile("open", Valid(name), OpenFlags.ReadWrite | NoFollow);

    /// <inheritdoc/>
    public IDiskFile Create(string name)
    {
        // In a shared directory the file must be new, as an existing file of this name belongs to another user.
        var flags = OpenFlags.ReadWrite | OpenFlags.Create | OpenFlags.NoFollow | (_isShared ? OpenFlags.Exclusive : OpenFlags.Truncate);
        var file = _directory.OpenFile("create", Valid(name), flags);
        if (_isShared) _ = file.TryLock();   // If the file system has no locks, DeleteAbandoned gets none either.
        return file;
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) => _directory.Rename(Valid(from), Valid(to));

    /// <inheritdoc/>
    public bool TryRenameNew(string from, string to) => _directory.TryRenameNew(Valid(from), Valid(to));

    /// <inheritdoc/>
    public void Delete(string name) => _directory.Delete(Valid(name));

    /// <inheritdoc/>
    public void DeleteInBackground(string name)
    {
        var file = TryOpenToDelete(Valid(name));
        try
        {
            _directory.Delete(name);
        }
        catch
        {
            file?.Dispose();
            throw;
        }

        if (file is null) return;
        lock (_unlinked) _unlinked.Add(file);   // The open handle keeps the file's space.
    }

    /// <inheritdoc/>
    public void DeleteAbandoned(string prefix)
    {
        foreach (var name in List().Where(name => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            using var file = TryOpenToDelete(name);
            if (file is not null && file.TryLock()) Delete(name);
        }
    }

    /// <inheritdoc/>
    public void SyncTogether(IDiskFile one, IDiskFile other)
    {
        // A thread of its own, because an election must not wait for a busy thread pool.
        var second = new Task(other.Sync);
        try
        {
            new Thread(second.RunSynchronously) { Name = "raft.sync", IsBackground = true }.UnsafeStart();
        }
        catch (Exception)
        {
            second.RunSynchronously();   // The process has no thread left.
        }

        one.Sync();
        second.GetAwaiter().GetResult();
    }

    /// <inheritdoc/>
    public void SyncDirectory()
    {
        // Names that another thread deletes during the sync may not be durable after it.
        var deleted = TakeUnlinked();
        try
        {
            _directory.Sync();
        }
        catch
        {
            foreach (var file in deleted) file.Dispose();
            throw;
        }

        foreach (var file in deleted) _deletion.Add(file);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var file in TakeUnlinked()) file.Dispose();
        _deletion.Dispose();
        _directory.Dispose();
    }

    private OpenFile[] TakeUnlinked()
    {
        lock (_unlinked)
        {
            OpenFile[] taken = [.. _unlinked];
            _unlinked.Clear();
            return taken;
        }
    }

    // The owner of a data directory may link to files elsewhere. In a shared directory another user may have
    // placed the link.
    private OpenFlags NoFollow => _isShared ? OpenFlags.NoFollow : 0;

    private OpenFile? TryOpenToDelete(string name)
    {
        try
        {
            return _directory.OpenFile("open", name, OpenFlags.Write | OpenFlags.NoFollow);
        }
        catch (DiskException)
        {
            // The file does not exist, or no more files can be opened. Then deleting the name frees the space at once.
            return null;
        }
    }

    private static FileDisk Locked(DirectoryHandle directory, bool isNew)
    {
        try
        {
            if (directory.TryLock(isExclusive: true)) return new FileDisk(directory, isNew);
            throw new DiskException(
                $"The directory {directory.Location} is in use by another node, or by 'raftakka inspect' or 'recover'. Two nodes "
                + "that write to one log would destroy it, so this node does not start. Stop the other node or wait for the "
                + "command, or give each node its own directory.",
                DiskFailure.Locked);
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    private string Valid(string name)
    {
        if (_isShared) return Path.GetFileName(name);
        var isValid = name.Length is > 0 and <= 64 && name[0] != '.'
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');
        return isValid ? name : throw new ArgumentException($"'{name}' is not a valid file name", nameof(name));
    }
}
