using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>The error messages for the engine of a machine on disk.</summary>
internal static class StateErrors
{
    public const string RaiseLimit = "Raise the limit for open files of the process (ulimit -n, systemd's "
        + "LimitNOFILE) or the system (sysctl fs.file-max).";

    /// <summary>The error with which the node stops.</summary>
    public static DiskException Fatal(ServerId server, StorageException cause) => new(
        $"raft {server}: the state on disk has failed: {cause.Message}.\n"
        + "This node stops. Its log has every acknowledged command, and the other servers continue.\n"
        + (cause.IsDiskFull
            ? "Free space on its disk, then start the node again."
            : "Check the disk and the kernel's log, then start the node again. If the error remains, remove "
                + "this server from the cluster and add it again under a new server id, or restore a backup "
                + "if it is the only one."),
        cause.IsDiskFull ? DiskFailure.NoSpace : DiskFailure.Broken, cause);

    /// <summary>Whether an error is EMFILE or ENFILE. Engines pass on only the C library's text.</summary>
    public static bool LacksFiles(Exception cause) =>
        cause.Message.Contains("too many open files", StringComparison.OrdinalIgnoreCase)
        || cause.Message.Contains("No file descriptors available", StringComparison.Ordinal);   // musl

    /// <summary>The warning for such an error.</summary>
    public static string Reopening(ServerId server, Exception cause) =>
        $"raft {server}: the state on disk cannot be used at the moment: {cause.Message.Split('\n')[0]}. No "
        + "data is lost: the server starts again from its newest checkpoint and its log. " + RaiseLimit;

    /// <summary>
    /// Whether an error proves that a snapshot or the engine's files are damaged or missing.
    /// </summary>
    public static bool IsDamage(Exception? cause) => DamageIn(cause) is not null;

    /// <summary>What an error proves about a snapshot or the engine's files.</summary>
    public static ReadFailure FailureOf(Exception cause) =>
        DamageIn(cause) is { } facts ? new(ReadFailureKind.Damaged, facts) : ReadFailure.Of(cause);

    /// <summary>The warning for such an error.</summary>
    public static string Damaged(ServerId server, Exception cause) =>
        $"raft {server}: its state is damaged: {FailureOf(cause).Facts}. Its log "
        + "is intact, so it starts again without the damaged files if another server can replace them. Check "
        + "the disk.";

    public static UnusableLogException WrongMachine(ServerId server) => new(
        $"raft {server}: the data directory belongs to a state machine on disk, such as a journal, and this "
        + "program runs one in memory.\nThe node stops, and has applied nothing. Start the program that "
        + "wrote the data, or correct the data directory. If a machine on disk has opened this program's "
        + $"data by mistake, delete {SnapshotFileNames.Directory}/{SnapshotStore.OnDiskMarker} there.",
        isForeign: true);

    public static InvalidDataException NoEngine() =>
        new("it was written by a state machine on disk, and this server runs one in memory");

    private static string? DamageIn(Exception? cause) => cause switch
    {
        DamagedSnapshotException snapshot => snapshot.Facts,
        StorageException { IsDamage: true } => cause.Message.TrimEnd('.'),
        null or DiskException => null,
        _ => DamageIn(cause.InnerException),
    };
}
