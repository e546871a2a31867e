using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>The file calls of Windows, with their own flags. Each returns its error code, which is 0 on success.</summary>
internal interface IKernel32
{
    int CreateDirectory(string path, bool isOwnerOnly);

    /// <summary>Opens a file or directory. Only its owner has access to a new file.</summary>
    int CreateFile(string path, uint access, FileShare share, uint disposition, uint flags, out SafeFileHandle handle);

    int FindFiles(string directory, List<(string Name, FileAttributes Attributes)> entries);

    int GetFileInformation(SafeFileHandle file, out FileAttributes attributes, out FileStatus status);

    int RestrictToOwner(SafeFileHandle file);

    /// <summary>Locks one byte.</summary>
    int LockFile(SafeFileHandle file, uint flags, long offset);

    int MoveFile(string from, string to, uint flags);

    int DeleteFile(string path);

    int SetEndOfFile(SafeFileHandle file, long length);

    int ReadFile(SafeFileHandle file, long offset, Span<byte> buffer, out int count);

    int WriteFile(SafeFileHandle file, long offset, ReadOnlySpan<byte> bytes, out int count);

    int FlushFileBuffers(SafeFileHandle file);
}
