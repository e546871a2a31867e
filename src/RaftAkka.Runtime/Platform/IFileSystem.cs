using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>
/// The file operations of an operating system. Each returns null on success; its out parameter is valid only then. .NET's own
/// methods do not suffice: they hide a failed fsync, cannot sync a directory, and have no names relative to an open directory.
/// </summary>
internal interface IFileSystem
{
    /// <summary>Creates a directory, for its owner only or with the system's default permissions.</summary>
    SystemError? CreateDirectory(FilePath path, bool isOwnerOnly);

    SystemError? OpenDirectory(FilePath path, out SafeFileHandle directory);

    /// <summary>Adds the entries of a directory to a list. <c>IsFile</c> is false if the listing does not tell the type.</summary>
    SystemError? List(SafeFileHandle directory, string location, List<(string Name, bool IsFile)> entries);

    /// <summary>Makes created, renamed and deleted names durable.</summary>
    SystemError? SyncDirectory(SafeFileHandle directory, string location);

    /// <summary>
    /// Locks a directory, or fails with <see cref="SystemErrorKind.WouldBlock"/>. The lock ends with the process, or when the directory
    /// and <paramref name="lockFile"/> are closed. That is null if the lock needs no file.
    /// </summary>
    SystemError? LockDirectory(SafeFileHandle directory, string location, bool isExclusive, out SafeFileHandle? lockFile);

    /// <summary>Opens a file, and never waits for a named pipe. Only its owner has access to a new file.</summary>
    SystemError? Open(FilePath path, OpenFlags flags, out SafeFileHandle file);

    /// <summary>Locks a file until it is closed, or fails with <see cref="SystemErrorKind.WouldBlock"/>. The lock is advisory.</summary>
    SystemError? Lock(SafeFileHandle file);

    /// <summary>
    /// Call before closing a locked file or directory. On Unix, a child process that is starting has a copy
    /// of the descriptor until its exec, and would keep the lock that long.
    /// </summary>
    SystemError? UnlockBeforeClose(SafeFileHandle handle);

    /// <summary>Removes the access of other users to a file that was opened with <see cref="OpenFlags.Create"/>.</summary>
    SystemError? RestrictToOwner(SafeFileHandle file);

    SystemError? GetStatus(SafeFileHandle file, out FileStatus status);

    /// <summary>The status of a file or directory. Symbolic links are followed.</summary>
    SystemError? GetStatus(FilePath path, out FileStatus status);

    /// <summary>Renames a file atomically. If it must not replace one, it fails with <see cref="SystemErrorKind.Exists"/>.</summary>
    SystemError? Rename(FilePath from, FilePath to, bool replaces);

    /// <summary>Removes a file's name at once. Open handles of the file stay valid.</summary>
    SystemError? Delete(FilePath path);

    /// <summary>Extends a file from its current length with zeros, and reserves their space.</summary>
    SystemError? Allocate(SafeFileHandle file, long current, long length);

    /// <summary>Reads some bytes; none at the end of the file.</summary>
    SystemError? Read(SafeFileHandle file, long offset, Span<byte> buffer, out int count);

    /// <summary>Writes some of the bytes.</summary>
    SystemError? Write(SafeFileHandle file, long offset, ReadOnlySpan<byte> bytes, out int count);

    /// <summary>Makes a file's bytes and length durable, also those in the drive's cache.</summary>
    SystemError? Sync(SafeFileHandle file);

    /// <summary>The system calls behind <see cref="Sync"/> and <see cref="SyncDirectory"/>, for messages.</summary>
    (string File, string Directory) SyncCalls { get; }
}

/// <summary>A file or directory.</summary>
/// <param name="Full">Its absolute path.</param>
/// <param name="Parent">Its open directory, which still finds it after a rename or mount at the path; null to use the path.</param>
internal readonly record struct FilePath(string Full, SafeFileHandle? Parent = null);

/// <summary>How to open a file, as in open(2).</summary>
[Flags]
internal enum OpenFlags
{
    Read = 1,
    Write = 2,
    ReadWrite = Read | Write,
    Create = 4,

    /// <summary>With <see cref="Create"/>: the file must be new.</summary>
    Exclusive = 8,
    Truncate = 16,

    /// <summary>Each write goes to the end of the file. On Windows, the caller has to seek there.</summary>
    Append = 32,

    /// <summary>A symbolic link is an error.</summary>
    NoFollow = 64,
}
