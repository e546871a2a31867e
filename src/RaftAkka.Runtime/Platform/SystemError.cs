namespace RaftAkka.Platform;

/// <summary>The error of a system call.</summary>
/// <param name="Kind">Its meaning, which is the same on all systems.</param>
/// <param name="Text">The system's own message and number, without a full stop.</param>
internal sealed record SystemError(SystemErrorKind Kind, string Text);

/// <summary>The errors that need different handling or advice.</summary>
internal enum SystemErrorKind
{
    /// <summary>An I/O error, or one that is not known here.</summary>
    Other,
    NotFound,
    Exists,
    AccessDenied,
    ReadOnly,
    NotDirectory,
    IsDirectory,
    NoSuchDevice,
    NameTooLong,
    SymbolicLink,
    NoSpaceLeft,
    QuotaExceeded,
    TooLarge,
    NoMemory,
    TooManyFiles,
    TooManyFilesInSystem,
    WouldBlock,
    NotSupported,

    /// <summary>Windows: another program has opened the file for itself.</summary>
    SharingViolation,
}
