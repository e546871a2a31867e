using System.Runtime.InteropServices;

namespace RaftAkka.Platform;

/// <summary>The error codes of Windows (winerror.h).</summary>
internal static class WindowsErrors
{
    public const int AccessDenied = 5;
    public const int SharingViolation = 32;
    public const int EndOfFile = 38;
    public const int AlreadyExists = 183;
    public const int NotDirectory = 267;
    public const int StoppedOnSymbolicLink = 681;

    /// <returns>Null for 0, which is success.</returns>
    public static SystemError? Of(int code) =>
        code == 0 ? null : new(KindOf(code), $"{Marshal.GetPInvokeErrorMessage(code).TrimEnd('.')} (Windows error {code})");

    private static SystemErrorKind KindOf(int code) => code switch
    {
        1 or 50 => SystemErrorKind.NotSupported,
        2 or 3 or 15 or 53 or 67 or 123 => SystemErrorKind.NotFound,   // A file, path, drive or share, or an invalid name.
        4 => SystemErrorKind.TooManyFiles,
        AccessDenied => SystemErrorKind.AccessDenied,
        8 or 14 or 1450 => SystemErrorKind.NoMemory,
        19 => SystemErrorKind.ReadOnly,
        SharingViolation or 1224 => SystemErrorKind.SharingViolation,
        33 => SystemErrorKind.WouldBlock,
        39 or 112 => SystemErrorKind.NoSpaceLeft,
        80 or AlreadyExists => SystemErrorKind.Exists,
        206 => SystemErrorKind.NameTooLong,
        223 => SystemErrorKind.TooLarge,
        NotDirectory => SystemErrorKind.NotDirectory,
        StoppedOnSymbolicLink or 1921 => SystemErrorKind.SymbolicLink,
        1295 => SystemErrorKind.QuotaExceeded,
        _ => SystemErrorKind.Other,
    };
}
