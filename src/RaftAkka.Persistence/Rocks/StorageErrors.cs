using System.Runtime.InteropServices;
using RaftAkka.Log;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Turns the errors of RocksDB and of files into a <see cref="StorageException"/>.</summary>
internal static class StorageErrors
{
    // ENOSPC, EDQUOT of Linux and of macOS, ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL.
    private static readonly int[] NoSpace =
        [28, 122, 69, unchecked((int)0x80070070), unchecked((int)0x80070027)];

    /// <summary>Throws and frees the error of a native function, if there is one.</summary>
    public static void Check(nint error, string operation, string path)
    {
        if (error == 0) return;
        var text = Marshal.PtrToStringUTF8(error)!.TrimEnd(' ', '.', ':');
        RocksNative.rocksdb_free(error);

        // The C API has no error codes.
        throw new StorageException($"{operation} {path}: {text}")
        {
            IsDiskFull = text.Contains("No space left on device", StringComparison.Ordinal)
                || text.Contains("quota exceeded", StringComparison.OrdinalIgnoreCase),
        };
    }

    /// <summary>Runs operations on files.</summary>
    public static T Guard<T>(string operation, string path, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception failure) when (IsOfFile(failure) && failure is not StorageException)
        {
            throw new StorageException($"{operation} {path}: {failure.Message.TrimEnd('.')}", failure)
            {
                IsDiskFull = failure is DiskException { Failure: DiskFailure.NoSpace }
                    || NoSpace.Contains(failure.HResult),
            };
        }
    }

    public static void Guard(string operation, string path, Action work) => Guard(operation, path, () =>
    {
        work();
        return true;
    });

    public static bool IsOfFile(Exception failure) => failure is IOException or UnauthorizedAccessException;
}
