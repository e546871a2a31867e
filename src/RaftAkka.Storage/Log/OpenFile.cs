using Microsoft.Win32.SafeHandles;
using RaftAkka.Platform;

namespace RaftAkka.Log;

/// <summary>An open regular file. Its errors contain the path at which it was opened.</summary>
internal sealed class OpenFile(IFileSystem fileSystem, string path, SafeFileHandle handle) : IDiskFile
{
    private static readonly byte[] Zeros = new byte[64 * 1024];

    private bool _isLocked;

    public SafeFileHandle Handle => handle;

    public long Length => Status.Bytes;

    public bool HasName => Status.Links > 0;

    private FileStatus Status =>
        fileSystem.GetStatus(handle, out var status) is { } error ? throw DiskErrors.Of("measure", path, error) : status;

    /// <summary>Locks the file until it is closed.</summary>
    /// <returns>False if another process has locked it, or the file system has no locks.</returns>
    public bool TryLock() => _isLocked = fileSystem.Lock(handle) is null;

    public void Allocate(long length)
    {
        var current = Length;
        if (length <= current) return;
        if (fileSystem.Allocate(handle, current, length) is not { } error) return;
        if (error.Kind != SystemErrorKind.NotSupported) throw DiskErrors.Of("allocate", path, error);

        // This file system cannot reserve space. Writing zeros has the same effect.
        for (var offset = current; offset < length; offset += Zeros.Length)
            Write(offset, Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, length - offset)));
    }

    public int Read(long offset, Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length)
        {
            if (fileSystem.Read(handle, offset + total, buffer[total..], out var count) is { } error)
                throw DiskErrors.Of($"read {buffer.Length} bytes at byte {offset} of", path, error);
            if (count == 0) break;
            total += count;
        }

        return total;
    }

    public void Evict(long length = 0)
    {
        const int DontNeed = 4;
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess) _ = LibC.FAdvise(handle, 0, length, DontNeed);
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        var total = 0;
        while (total < bytes.Length)
        {
            if (fileSystem.Write(handle, offset + total, bytes[total..], out var count) is { } error)
                throw DiskErrors.Of($"write {bytes.Length} bytes at byte {offset} of", path, error);
            total += count;
        }
    }

    public void Sync() => DiskErrors.CheckSync(fileSystem.SyncCalls.File, path, fileSystem.Sync(handle));

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isLocked, false)) _ = fileSystem.UnlockBeforeClose(handle);
        handle.Dispose();
    }
}
