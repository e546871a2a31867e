using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>
/// Files on Windows. It finds them by their paths, and so keeps others from moving or deleting an open directory. Listings leave out its
/// own files: the lock, and deleted files that are still open.
/// </summary>
internal sealed class WindowsFileSystem(IKernel32 kernel) : IFileSystem
{
    private const string LockName = ".raft-lock";
    private const string DeletedPrefix = ".raft-deleted-";

    private const uint ListDirectory = 0x1;
    private const uint AddSubdirectory = 0x4;
    private const uint ReadAttributes = 0x80;
    private const uint WritePermissions = 0x40000;   // WRITE_DAC
    private const uint GenericWrite = 0x40000000;
    private const uint GenericRead = 0x80000000;

    private const uint CreateNew = 1;
    private const uint OpenExisting = 3;
    private const uint OpenAlways = 4;

    private const uint OpenReparsePoint = 0x200000;
    private const uint BackupSemantics = 0x2000000;   // Permits directories.
    private const uint MoveReplaces = 1;
    private const uint MoveWritesThrough = 8;
    private const uint LockFailsAtOnce = 1;
    private const uint LockExclusive = 2;

    // Windows refuses reads and writes of locked bytes, so the lock is beyond the end of any file.
    private const long LockOffset = 1L << 62;

    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    public (string File, string Directory) SyncCalls => ("FlushFileBuffers", "FlushFileBuffers");

    public SystemError? CreateDirectory(FilePath path, bool isOwnerOnly)
    {
        var code = kernel.CreateDirectory(path.Full, isOwnerOnly);
        var exists = code == WindowsErrors.AccessDenied && GetStatus(path, out _) is null;   // The root of a drive.
        return WindowsErrors.Of(exists ? WindowsErrors.AlreadyExists : code);
    }

    public SystemError? OpenDirectory(FilePath path, out SafeFileHandle directory)
    {
        var code = kernel.CreateFile(
            path.Full, ListDirectory | ReadAttributes, FileShare.ReadWrite, OpenExisting, BackupSemantics, out directory);
        if (code == 0) code = Require(directory, FileAttributes.Directory, isSet: true, WindowsErrors.NotDirectory);
        return CloseOnError(directory, code);
    }

    public SystemError? List(SafeFileHandle directory, string location, List<(string Name, bool IsFile)> entries)
    {
        List<(string Name, FileAttributes Attributes)> found = [];
        var code = kernel.FindFiles(location, found);
        entries.AddRange(found
            .Where(entry => entry.Name != LockName && !IsDeleted(entry.Name))
            .Select(entry => (entry.Name, !entry.Attributes.HasFlag(FileAttributes.Directory))));
        return WindowsErrors.Of(code);
    }

    public SystemError? SyncDirectory(SafeFileHandle directory, string location)
    {
        // A flush needs some write access. Users have this kind even in the root of a drive.
        var code = kernel.CreateFile(location, AddSubdirectory, ShareAll, OpenExisting, BackupSemantics, out var writable);
        using (writable) return WindowsErrors.Of(code) ?? UnlessUnsupported(kernel.FlushFileBuffers(writable));
    }

    // Windows cannot lock a directory.
    public SystemError? LockDirectory(SafeFileHandle directory, string location, bool isExclusive, out SafeFileHandle? lockFile)
    {
        var code = kernel.CreateFile(
            Path.Combine(location, LockName), GenericRead | (isExclusive ? GenericWrite : 0), FileShare.ReadWrite,
            isExclusive ? OpenAlways : OpenExisting, OpenReparsePoint, out var file);
        if (code == 0) code = kernel.LockFile(file, LockFailsAtOnce | (isExclusive ? LockExclusive : 0), LockOffset);
        if (code == 0 && isExclusive) code = FinishDeletions(location);
        lockFile = code == 0 ? file : null;

        // A reader creates nothing. Without the file, no node has the directory open.
        var error = CloseOnError(file, code);
        return !isExclusive && error is { Kind: SystemErrorKind.NotFound } ? null : error;
    }

    public SystemError? Open(FilePath path, OpenFlags flags, out SafeFileHandle file)
    {
        var (creates, follows) = (flags.HasFlag(OpenFlags.Create), !flags.HasFlag(OpenFlags.NoFollow));
        var access = ReadAttributes | (creates ? WritePermissions : 0)
            | (flags.HasFlag(OpenFlags.Read) ? GenericRead : 0) | (flags.HasFlag(OpenFlags.Write) ? GenericWrite : 0);
        var disposition = !creates ? OpenExisting : flags.HasFlag(OpenFlags.Exclusive) ? CreateNew : OpenAlways;

        var code = kernel.CreateFile(path.Full, access, ShareAll, disposition, follows ? 0 : OpenReparsePoint, out file);
        if (code == 0 && !follows) code = Require(file, FileAttributes.ReparsePoint, isSet: false, WindowsErrors.StoppedOnSymbolicLink);
        if (code == 0 && flags.HasFlag(OpenFlags.Truncate)) code = kernel.SetEndOfFile(file, 0);

        var error = CloseOnError(file, code);
        return error is { Kind: SystemErrorKind.AccessDenied } && GetStatus(path, out var status) is null && status.IsDirectory
            ? error with { Kind = SystemErrorKind.IsDirectory }
            : error;
    }

    public SystemError? Lock(SafeFileHandle file) => WindowsErrors.Of(kernel.LockFile(file, LockFailsAtOnce | LockExclusive, LockOffset));

    // No child process inherits these handles.
    public SystemError? UnlockBeforeClose(SafeFileHandle handle) => null;

    public SystemError? RestrictToOwner(SafeFileHandle file) => UnlessUnsupported(kernel.RestrictToOwner(file));

    public SystemError? GetStatus(SafeFileHandle file, out FileStatus status) =>
        WindowsErrors.Of(kernel.GetFileInformation(file, out _, out status));

    public SystemError? GetStatus(FilePath path, out FileStatus status) => GetStatus(path, BackupSemantics, out status);

    public SystemError? Rename(FilePath from, FilePath to, bool replaces)
    {
        var code = kernel.MoveFile(from.Full, to.Full, MoveWritesThrough | (replaces ? MoveReplaces : 0));

        // Windows does not replace an open file, and reports this as a lack of permission. A later attempt may succeed.
        if (code == WindowsErrors.AccessDenied && replaces && IsOpen(to)) code = WindowsErrors.SharingViolation;
        return WindowsErrors.Of(code);
    }

    // On many file systems, a deleted file occupies its name until its last handle is closed. So the file gets another name first.
    public SystemError? Delete(FilePath path)
    {
        if (GetStatus(path, OpenReparsePoint, out var status) is { } error) return error;
        var aside = Path.Combine(Path.GetDirectoryName(path.Full)!, $"{DeletedPrefix}{status.Inode:x}");
        return WindowsErrors.Of(kernel.MoveFile(path.Full, aside, MoveReplaces)) ?? WindowsErrors.Of(kernel.DeleteFile(aside));
    }

    // Unlike ftruncate, this reserves the space.
    public SystemError? Allocate(SafeFileHandle file, long current, long length) => WindowsErrors.Of(kernel.SetEndOfFile(file, length));

    public SystemError? Read(SafeFileHandle file, long offset, Span<byte> buffer, out int count) =>
        kernel.ReadFile(file, offset, buffer, out count) is var code and not WindowsErrors.EndOfFile ? WindowsErrors.Of(code) : null;

    public SystemError? Write(SafeFileHandle file, long offset, ReadOnlySpan<byte> bytes, out int count) =>
        WindowsErrors.Of(kernel.WriteFile(file, offset, bytes, out count));

    public SystemError? Sync(SafeFileHandle file) => WindowsErrors.Of(kernel.FlushFileBuffers(file));

    private SystemError? GetStatus(FilePath path, uint flags, out FileStatus status)
    {
        status = default;
        var code = kernel.CreateFile(path.Full, ReadAttributes, ShareAll, OpenExisting, flags, out var file);
        using (file) return WindowsErrors.Of(code) ?? GetStatus(file, out status);
    }

    private bool IsOpen(FilePath path)
    {
        var code = kernel.CreateFile(path.Full, GenericRead, FileShare.None, OpenExisting, 0, out var file);
        using (file) return code == WindowsErrors.SharingViolation;
    }

    private int Require(SafeFileHandle file, FileAttributes attribute, bool isSet, int otherwise)
    {
        var code = kernel.GetFileInformation(file, out var attributes, out _);
        return code != 0 || attributes.HasFlag(attribute) == isSet ? code : otherwise;
    }

    // A crash between the two steps of Delete leaves a file behind. If another program still has it open, the next start tries again.
    private int FinishDeletions(string directory)
    {
        List<(string Name, FileAttributes Attributes)> found = [];
        if (kernel.FindFiles(directory, found) is var unlisted and not 0) return unlisted;
        return found.Where(entry => IsDeleted(entry.Name))
            .Select(entry => kernel.DeleteFile(Path.Combine(directory, entry.Name)))
            .FirstOrDefault(code => WindowsErrors.Of(code) is { Kind: SystemErrorKind.Other });
    }

    private static bool IsDeleted(string name) => name.StartsWith(DeletedPrefix, StringComparison.Ordinal);

    // Some network shares cannot flush a directory, and FAT has no permissions.
    private static SystemError? UnlessUnsupported(int code) =>
        WindowsErrors.Of(code) is { Kind: not SystemErrorKind.NotSupported } error ? error : null;

    private static SystemError? CloseOnError(SafeFileHandle handle, int code)
    {
        if (code != 0) handle.Dispose();
        return WindowsErrors.Of(code);
    }
}
