using RaftAkka.Platform;
using static RaftAkka.Platform.SystemErrorKind;

namespace RaftAkka.Log;

/// <summary>Maps errors of system calls to their meaning for the server and to advice for the operator.</summary>
internal static class DiskErrors
{
    private const string CheckDisk = "Check the disk and the kernel's log.";

    /// <summary>The exception for an error.</summary>
    /// <param name="what">The operation that failed.</param>
    /// <param name="path">The file or directory.</param>
    /// <param name="error">The system's error.</param>
    public static DiskException Of(string what, string path, SystemError error) =>
        new($"{what} {path}: {error.Text}", Failure(error.Kind)) { Advice = Advice(error.Kind) };

    /// <summary>Throws if an operation has failed.</summary>
    public static void Check(string what, string path, SystemError? error)
    {
        if (error is not null) throw Of(what, path, error);
    }

    /// <summary>Throws if a sync has failed. This is always final: after a failed sync the content of the disk is unknown.</summary>
    public static void CheckSync(string what, string path, SystemError? error)
    {
        if (error is not null) throw Of(what, path, error with { Kind = Other });
    }

    /// <summary>The exception for a path that is not a regular file.</summary>
    public static DiskException NotAFile(string what, string path, FileStatus facts) =>
        new($"{what} {path}: it is {facts.Kind}, not a regular file", DiskFailure.Refused)
        {
            Advice = "Move it away.",
        };

    private static DiskFailure Failure(SystemErrorKind error) => error switch
    {
        NoSpaceLeft or QuotaExceeded or TooLarge => DiskFailure.NoSpace,
        TooManyFiles or TooManyFilesInSystem or NoMemory or WouldBlock or SharingViolation => DiskFailure.OutOfResources,
        NotFound => DiskFailure.NotFound,
        AccessDenied or Exists or NotDirectory or IsDirectory or ReadOnly or NameTooLong or SymbolicLink
            or NoSuchDevice => DiskFailure.Refused,
        _ => DiskFailure.Broken,
    };

    private static string Advice(SystemErrorKind error) => error switch
    {
        NoSpaceLeft => "Make space on the disk.",
        QuotaExceeded => "Raise the quota of the user that runs this program, or free space.",
        TooLarge => "Raise the process's file size limit (ulimit -f, systemd's LimitFSIZE), or use a file "
            + "system that supports larger files.",
        TooManyFiles => "Raise the process's limit for open files (ulimit -n, systemd's LimitNOFILE).",
        TooManyFilesInSystem => "Raise the system's limit for open files (sysctl fs.file-max).",
        NoMemory => "Add memory to the process or the machine.",
        NotFound => "Check the path, and whether the volume is mounted.",
        AccessDenied =>
            "Check the owner and mode of the file and of its parent directories: the user that runs this program "
            + "needs read and write access.",
        Exists => "Move the existing file or directory away.",
        NotDirectory => "There is a file instead of a directory: correct the path, or move the file away.",
        IsDirectory => "There is a directory instead of a file: move it away.",
        NoSuchDevice => "It is a socket, a named pipe or a device: move it away.",
        ReadOnly => "Mount the file system for writing. The kernel also makes a file system read-only after disk errors, "
            + "and logs this.",
        NameTooLong => "Choose a shorter path.",
        SymbolicLink => "There is a symbolic link instead of a file, or links form a loop: replace the link.",
        SharingViolation => "Close the program that has the file open, and exclude the directory from virus scans and backups.",
        _ => CheckDisk,
    };
}
