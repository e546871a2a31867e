using System.Runtime.InteropServices;

namespace RaftAkka.Platform;

/// <summary>The numbers that differ between the C headers of Linux and macOS.</summary>
internal sealed class UnixConstants
{
    public const int Exists = 17;   // EEXIST

    private readonly bool _isMac;

    private UnixConstants(bool isMac) => _isMac = isMac;

    public static UnixConstants Linux { get; } = new(isMac: false);

    public static UnixConstants Mac { get; } = new(isMac: true);

    /// <summary>AT_FDCWD.</summary>
    public int CurrentDirectory => _isMac ? -2 : -100;

    /// <summary>The offset of d_type in struct dirent. The name follows it.</summary>
    public int EntryTypeAt => _isMac ? 20 : 18;

    /// <summary>The flags that open a directory.</summary>
    public int DirectoryFlags => DirectoryOnly | CloseOnExec;

    private static bool IsArm => RuntimeInformation.ProcessArchitecture is Architecture.Arm64;

    private int Create => _isMac ? 0x200 : 0x40;

    private int Exclusive => _isMac ? 0x800 : 0x80;

    private int Truncate => _isMac ? 0x400 : 0x200;

    private int Append => _isMac ? 0x8 : 0x400;

    private int NonBlocking => _isMac ? 0x4 : 0x800;

    private int NoTerminal => _isMac ? 0x20000 : 0x100;

    private int CloseOnExec => _isMac ? 0x1000000 : 0x80000;

    private int DirectoryOnly => _isMac ? 0x100000 : IsArm ? 0x4000 : 0x10000;

    private int NoFollow => _isMac ? 0x100 : IsArm ? 0x8000 : 0x20000;

    /// <summary>The flags that open a file.</summary>
    public int FlagsOf(OpenFlags flags) =>
        (flags.HasFlag(OpenFlags.ReadWrite) ? 2 : flags.HasFlag(OpenFlags.Write) ? 1 : 0)
        | (flags.HasFlag(OpenFlags.Create) ? Create : 0)
        | (flags.HasFlag(OpenFlags.Exclusive) ? Exclusive : 0)
        | (flags.HasFlag(OpenFlags.Truncate) ? Truncate : 0)
        | (flags.HasFlag(OpenFlags.Append) ? Append : 0)
        | (flags.HasFlag(OpenFlags.NoFollow) ? NoFollow : 0)
        | CloseOnExec | NonBlocking | NoTerminal;

    public SystemError ErrorOf(int errno) => new(KindOf(errno), $"{Marshal.GetPInvokeErrorMessage(errno)} (errno {errno})");

    private SystemErrorKind KindOf(int errno) => (errno, _isMac) switch
    {
        (1 or 13, _) => SystemErrorKind.AccessDenied,
        (2, _) => SystemErrorKind.NotFound,
        (6, _) or (102, true) => SystemErrorKind.NoSuchDevice,   // macOS refuses to open a socket with EOPNOTSUPP.
        (12, _) => SystemErrorKind.NoMemory,
        (Exists, _) => SystemErrorKind.Exists,
        (20, _) => SystemErrorKind.NotDirectory,
        (21, _) => SystemErrorKind.IsDirectory,
        (23, _) => SystemErrorKind.TooManyFilesInSystem,
        (24, _) => SystemErrorKind.TooManyFiles,
        (27, _) => SystemErrorKind.TooLarge,
        (28, _) => SystemErrorKind.NoSpaceLeft,
        (30, _) => SystemErrorKind.ReadOnly,
        (11, false) or (35, true) => SystemErrorKind.WouldBlock,
        (36, false) or (63, true) => SystemErrorKind.NameTooLong,
        (40, false) or (62, true) => SystemErrorKind.SymbolicLink,
        (122, false) or (69, true) => SystemErrorKind.QuotaExceeded,
        (38 or 95, false) or (25 or 45 or 78, true) => SystemErrorKind.NotSupported,
        _ => SystemErrorKind.Other,
    };
}
