using Microsoft.Win32.SafeHandles;
using RaftAkka.Platform;

namespace RaftAkka.Log;

/// <summary>
/// An open directory. File names are resolved relative to the open handle, not to the path, so a later rename
/// or mount at the path does not matter. Only regular files are opened, and no call blocks on a named pipe.
/// </summary>
internal sealed class DirectoryHandle : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly SafeFileHandle _handle;
    private SafeFileHandle? _lockFile;
    private bool _isLocked;

    private DirectoryHandle(IFileSystem fileSystem, FilePath path)
    {
        (_fileSystem, Location) = (fileSystem, path.Full);
        DiskErrors.Check("open", Location, fileSystem.OpenDirectory(path, out _handle));
    }

    /// <summary>The path at which the directory was opened.</summary>
    public string Location { get; }

    /// <exception cref="DiskException">The directory does not exist or cannot be opened.</exception>
    public static DirectoryHandle Open(string path, IFileSystem? fileSystem = null) =>
        new(fileSystem ?? FileSystems.Current, new FilePath(FullPath(path)));

    /// <summary>
    /// Creates a directory, accessible only to its owner, if it is missing. Missing parent directories get
    /// the system's default permissions. The new names are durable afterwards.
    /// </summary>
    /// <returns>Whether the directory was created.</returns>
    public static bool Create(string path, IFileSystem? fileSystem = null) =>
        Create(fileSystem ?? FileSystems.Current, FullPath(path), isOwnerOnly: true);

    /// <summary>Opens a subdirectory. A missing one is created, accessible only to its owner.</summary>
    /// <param name="name">The name of the directory or of a link to one.</param>
    /// <param name="isNew">Whether the directory was created.</param>
    public DirectoryHandle OpenOrCreateBelow(string name, out bool isNew)
    {
        isNew = Succeeded("create", PathOf(name), _fileSystem.CreateDirectory(Child(name), isOwnerOnly: true), SystemErrorKind.Exists);
        if (isNew) Sync();
        return new DirectoryHandle(_fileSystem, Child(name));
    }

    /// <summary>The names of all entries except directories and links to directories, in ordinal order.</summary>
    public IReadOnlyList<string> Files() =>
        [.. Entries().Where(entry => entry.IsFile || !HasDirectory(entry.Name)).Select(entry => entry.Name).Order(StringComparer.Ordinal)];

    /// <summary>The names of all entries, including directories, in ordinal order.</summary>
    public IReadOnlyList<string> Names() =>
        [.. Entries().Select(entry => entry.Name).Order(StringComparer.Ordinal)];

    /// <summary>The names of directories, links to them, and entries whose kind cannot be read.</summary>
    public IReadOnlyList<string> PossibleDirectories() =>
    [
        .. from entry in Entries()
        where !entry.IsFile
        where _fileSystem.GetStatus(Child(entry.Name), out var status) is not null || status.IsDirectory
        select entry.Name,
    ];

    /// <summary>Whether the name is a directory or a link to one.</summary>
    public bool HasDirectory(string name) => _fileSystem.GetStatus(Child(name), out var status) is null && status.IsDirectory;

    /// <summary>Whether the name certainly does not exist. A name that cannot be read may exist.</summary>
    public bool Lacks(string name) => _fileSystem.GetStatus(Child(name), out _) is { Kind: SystemErrorKind.NotFound };

    /// <summary>Opens a regular file. With <see cref="OpenFlags.Create"/>, only its owner has access to it afterwards.</summary>
    public OpenFile OpenFile(string what, string name, OpenFlags flags)
    {
        var path = PathOf(name);
        DiskErrors.Check(what, path, _fileSystem.Open(Child(name), flags, out var file));
        try
        {
            DiskErrors.Check(what, path, _fileSystem.GetStatus(file, out var status));
            if (!status.IsRegular) throw DiskErrors.NotAFile(what, path, status);

            // An existing file may have other permissions.
            if (flags.HasFlag(OpenFlags.Create)) DiskErrors.Check("set the permissions of", path, _fileSystem.RestrictToOwner(file));
            return new OpenFile(_fileSystem, path, file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Renames a file, and replaces a file that already has the new name.</summary>
    public void Rename(string from, string to) =>
        DiskErrors.Check("rename", PathOf(from), _fileSystem.Rename(Child(from), Child(to), replaces: true));

    /// <summary>Renames a file, unless another file already has the new name.</summary>
    /// <returns>Whether the file was renamed.</returns>
    public bool TryRenameNew(string from, string to) =>
        Succeeded("rename", PathOf(from), _fileSystem.Rename(Child(from), Child(to), replaces: false), SystemErrorKind.Exists);

    /// <summary>Deletes a file if it exists.</summary>
    public void Delete(string name) => Succeeded("delete", PathOf(name), _fileSystem.Delete(Child(name)), SystemErrorKind.NotFound);

    /// <summary>Makes created, renamed and deleted names durable.</summary>
    public void Sync() => DiskErrors.CheckSync(_fileSystem.SyncCalls.Directory, Location, _fileSystem.SyncDirectory(_handle, Location));

    /// <returns>Whether the lock was acquired; false if another process holds a conflicting one.</returns>
    public bool TryLock(bool isExclusive) => _isLocked =
        Succeeded("lock", Location, _fileSystem.LockDirectory(_handle, Location, isExclusive, out _lockFile), SystemErrorKind.WouldBlock);

    /// <summary>The status of the open directory; null if the system does not tell it.</summary>
    public FileStatus? Status => _fileSystem.GetStatus(_handle, out var status) is null ? status : null;

    /// <summary>Whether users other than the owner have access.</summary>
    public bool IsOpenToOthers => Status is { IsOpenToOthers: true };

    /// <summary>Whether the path still denotes this directory.</summary>
    public bool IsAtItsPath =>
        _fileSystem.GetStatus(_handle, out var own) is null && _fileSystem.GetStatus(new FilePath(Location), out var found) is null
        && (own.Device, own.Inode) == (found.Device, found.Inode);

    /// <summary>Whether the path certainly leads elsewhere or nowhere. Other errors prove nothing.</summary>
    public bool HasLeftItsPath => _fileSystem.GetStatus(new FilePath(Location), out var found) is { } error
        ? error.Kind is SystemErrorKind.NotFound or SystemErrorKind.NotDirectory
        : Status is { } own && (own.Device, own.Inode) != (found.Device, found.Inode);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isLocked, false)) _ = _fileSystem.UnlockBeforeClose(_handle);
        _lockFile?.Dispose();
        _handle.Dispose();
    }

    // With a separator at its end, a path would count as its own parent.
    private static string FullPath(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    private static bool Create(IFileSystem fileSystem, string path, bool isOwnerOnly)
    {
        var error = fileSystem.CreateDirectory(new FilePath(path), isOwnerOnly);
        if (error is { Kind: SystemErrorKind.NotFound } && Path.GetDirectoryName(path) is { } parent)
        {
            Create(fileSystem, parent, isOwnerOnly: false);
            error = fileSystem.CreateDirectory(new FilePath(path), isOwnerOnly);
        }

        // A file may have this name, which is an error when the directory is opened.
        if (!Succeeded("create", path, error, SystemErrorKind.Exists)) return false;

        // The name of a new directory is stored in its parent.
        using var above = Open(Path.GetDirectoryName(path)!, fileSystem);
        above.Sync();
        return true;
    }

    // False for the expected error; any other one is thrown.
    private static bool Succeeded(string what, string path, SystemError? error, SystemErrorKind expected)
    {
        if (error?.Kind == expected) return false;
        DiskErrors.Check(what, path, error);
        return true;
    }

    private string PathOf(string name) => Path.Combine(Location, name);

    private FilePath Child(string name) => new(PathOf(name), _handle);

    private List<(string Name, bool IsFile)> Entries()
    {
        List<(string, bool)> entries = [];
        DiskErrors.Check("list", Location, _fileSystem.List(_handle, Location, entries));
        return entries;
    }
}
