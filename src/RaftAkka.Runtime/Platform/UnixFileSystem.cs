using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>What Linux and macOS have in common. Calls that a signal interrupts are repeated.</summary>
internal abstract class UnixFileSystem(UnixConstants constants) : IFileSystem
{
    private const uint OwnerOnlyFile = 0x180;        // 0600
    private const uint OwnerOnlyDirectory = 0x1C0;   // 0700
    private const uint AnyDirectory = 0x1FF;         // 0777, minus the process's umask.

    private const int LockShared = 1;
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int Unlock = 8;
    private const int Interrupted = 4;    // EINTR
    private const byte TypeRegular = 8;   // DT_REG

    public abstract (string File, string Directory) SyncCalls { get; }

    /// <summary>The error of the last call.</summary>
    protected virtual int Errno => Marshal.GetLastPInvokeError();

    public SystemError? CreateDirectory(FilePath path, bool isOwnerOnly) =>
        Call(() => LibC.MakeDirectoryAt(ParentOf(path), NameOf(path), isOwnerOnly ? OwnerOnlyDirectory : AnyDirectory));

    public SystemError? OpenDirectory(FilePath path, out SafeFileHandle directory) =>
        Open(ParentOf(path), NameOf(path), constants.DirectoryFlags, out directory);

    public SystemError? List(SafeFileHandle directory, string location, List<(string Name, bool IsFile)> entries)
    {
        // Each listing needs its own descriptor, because the read position belongs to the descriptor.
        if (Open(directory, ".", constants.DirectoryFlags, out var own) is { } refused) return refused;
        nint stream;
        using (own)
        {
            stream = OpenDirectoryStream((int)own.DangerousGetHandle());
            if (stream == 0) return LastError();
            own.SetHandleAsInvalid();   // The stream closes the descriptor.
        }

        while (ReadDirectory(stream) is var entry and not 0)
        {
            var name = Marshal.PtrToStringUTF8(entry + constants.EntryTypeAt + 1)!;
            if (name is not ("." or "..")) entries.Add((name, Marshal.ReadByte(entry + constants.EntryTypeAt) == TypeRegular));
        }

        var error = Errno == 0 ? null : LastError();
        return LibC.CloseDirectoryStream(stream) == 0 ? error : error ?? LastError();
    }

    public abstract SystemError? SyncDirectory(SafeFileHandle directory, string location);

    public SystemError? LockDirectory(SafeFileHandle directory, string location, bool isExclusive, out SafeFileHandle? lockFile)
    {
        lockFile = null;
        return Call(() => LibC.FLock(directory, (isExclusive ? LockExclusive : LockShared) | LockNonBlocking));
    }

    public SystemError? Open(FilePath path, OpenFlags flags, out SafeFileHandle file) =>
        Open(ParentOf(path), NameOf(path), constants.FlagsOf(flags), out file);

    public SystemError? Lock(SafeFileHandle file) => Call(() => LibC.FLock(file, LockExclusive | LockNonBlocking));

    public SystemError? UnlockBeforeClose(SafeFileHandle handle) => Call(() => LibC.FLock(handle, Unlock));

    public SystemError? RestrictToOwner(SafeFileHandle file) => Call(() => LibC.ChangeMode(file, OwnerOnlyFile));

    public abstract SystemError? GetStatus(SafeFileHandle file, out FileStatus status);

    public SystemError? GetStatus(FilePath path, out FileStatus status) =>
        GetStatus(ParentOf(path), NameOf(path), followsLinks: true, out status);

    public SystemError? Rename(FilePath from, FilePath to, bool replaces)
    {
        if (!replaces)
        {
            // renameat(2) would replace a file that was created a moment ago; linkat(2) fails instead.
            var error = Call(() => LibC.LinkAt(ParentOf(from), NameOf(from), ParentOf(to), NameOf(to), 0));
            if (error is null) return Delete(from) is { Kind: not SystemErrorKind.NotFound } kept ? kept : null;
            if (error.Kind == SystemErrorKind.Exists) return error;

            // This file system does not support hard links.
            if (GetStatus(ParentOf(to), NameOf(to), followsLinks: false, out _) is null) return constants.ErrorOf(UnixConstants.Exists);
        }

        return Call(() => LibC.RenameAt(ParentOf(from), NameOf(from), ParentOf(to), NameOf(to)));
    }

    public SystemError? Delete(FilePath path) => Call(() => LibC.UnlinkAt(ParentOf(path), NameOf(path), 0));

    public abstract SystemError? Allocate(SafeFileHandle file, long current, long length);

    public SystemError? Read(SafeFileHandle file, long offset, Span<byte> buffer, out int count)
    {
        do count = (int)LibC.Read(file, buffer, buffer.Length, offset);
        while (count < 0 && Errno == Interrupted);
        return ErrorOf(count);
    }

    public SystemError? Write(SafeFileHandle file, long offset, ReadOnlySpan<byte> bytes, out int count)
    {
        do count = (int)LibC.Write(file, bytes, bytes.Length, offset);
        while (count < 0 && Errno == Interrupted);
        return ErrorOf(count);
    }

    public abstract SystemError? Sync(SafeFileHandle file);

    protected abstract SystemError? GetStatus(SafeFileHandle directory, string name, bool followsLinks, out FileStatus status);

    protected abstract int OpenAt(SafeFileHandle directory, string name, int flags, uint mode);

    protected abstract nint OpenDirectoryStream(int directory);

    protected abstract nint ReadDirectory(nint stream);

    protected virtual int FSync(SafeFileHandle file) => LibC.FSync(file);

    protected SystemError? Call(Func<int> call) => ErrorOf(Retried(call));

    protected SystemError? ErrorOf(int result) => result < 0 ? LastError() : null;

    private SystemError LastError() => constants.ErrorOf(Errno);

    private int Retried(Func<int> call)
    {
        int result;
        do result = call();
        while (result < 0 && Errno == Interrupted);
        return result;
    }

    private SystemError? Open(SafeFileHandle directory, string name, int flags, out SafeFileHandle handle)
    {
        var descriptor = Retried(() => OpenAt(directory, name, flags, OwnerOnlyFile));
        var error = ErrorOf(descriptor);
        handle = new SafeFileHandle(descriptor, ownsHandle: error is null);
        return error;
    }

    private SafeFileHandle ParentOf(FilePath path) => path.Parent ?? new(constants.CurrentDirectory, ownsHandle: false);

    private static string NameOf(FilePath path) => path.Parent is null ? path.Full : Path.GetFileName(path.Full);
}
