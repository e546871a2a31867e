using System.ComponentModel;
using System.Runtime.InteropServices;

namespace RaftAkka.Platform;

/// <summary>The signals of Linux and macOS, as far as .NET does not cover them.</summary>
internal static class UnixSignals
{
    public const int HangUp = 1;
    public const int FileSize = 25;   // SIGXFSZ

    private const nint Default = 0;   // SIG_DFL
    private const nint Ignore = 1;    // SIG_IGN
    private const nint Failed = -1;   // SIG_ERR

    /// <summary>SIGUSR1; null on a system without it.</summary>
    public static PosixSignal? User1 => OperatingSystem.IsLinux() ? (PosixSignal)10 : OperatingSystem.IsMacOS() ? (PosixSignal)30 : null;

    private static bool Exist => OperatingSystem.IsLinux() || OperatingSystem.IsMacOS();

    public static bool IsIgnored(int signal) => Exist && HandlerOf(signal) == Ignore;

    /// <summary>Whether the process handles or ignores a signal.</summary>
    public static bool IsTaken(int signal) => Exist && HandlerOf(signal) != Default;

    /// <summary>
    /// Makes a write beyond the process's file size limit fail with EFBIG, which the log handles. By default
    /// the signal SIGXFSZ would end the process without a message. A handler of the application stays in place.
    /// </summary>
    public static void IgnoreFileSize()
    {
        if (Exist && HandlerOf(FileSize) == Default && LibC.Signal(FileSize, Ignore) == Failed) throw new Win32Exception();
    }

    private static nint HandlerOf(int signal)
    {
        Span<nint> action = stackalloc nint[64];   // struct sigaction starts with the handler, and takes up to 152 bytes.
        return LibC.SigAction(signal, 0, action) == 0 ? action[0] : throw new Win32Exception();
    }
}
