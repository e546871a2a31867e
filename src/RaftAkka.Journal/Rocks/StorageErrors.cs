using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using RaftAkka.Log;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Turns the errors of RocksDB and of files into a <see cref="StorageException"/>.</summary>
internal static partial class StorageErrors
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
            IsDamage = Damage().IsMatch(text) && !OtherCause().IsMatch(text),
            IsMissing = text.Contains("No such file or directory", StringComparison.Ordinal),
            DamagedFile = FileIn($"{text} {path}"),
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
            var isMissing = failure is FileNotFoundException or DirectoryNotFoundException
                or DiskException { Failure: DiskFailure.NotFound };
            throw new StorageException($"{operation} {path}: {failure.Message.TrimEnd('.')}", failure)
            {
                IsDiskFull = failure is DiskException { Failure: DiskFailure.NoSpace }
                    || NoSpace.Contains(failure.HResult),
                IsDamage = isMissing || failure is CheckpointContents.DamageException,
                IsMissing = isMissing,
                DamagedFile = FileIn($"{(failure as CheckpointContents.DamageException)?.Changed} {path}"),
            };
        }
    }

    public static void Guard(string operation, string path, Action work) => Guard(operation, path, () =>
    {
        work();
        return true;
    });

    public static bool IsOfFile(Exception failure) => failure is IOException or UnauthorizedAccessException;

    // A table first, because other checkpoints share it.
    private static string FileIn(string text) =>
        Table().Match(text) is { Success: true } table ? table.Value : Checkpoint().Match(text).Value;

    [GeneratedRegex("^Corruption|No such file or directory")]
    private static partial Regex Damage();

    // RocksDB also calls it corruption if it cannot read a file, or does not know its format.
    [GeneratedRegex("Input/output error|Permission denied|open files|descriptors|newer version|nsupported")]
    private static partial Regex OtherCause();

    [GeneratedRegex(@"[0-9]+\.sst")]
    private static partial Regex Table();

    [GeneratedRegex("checkpoint-[0-9]{20}")]
    private static partial Regex Checkpoint();
}
