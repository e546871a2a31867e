using System.Runtime.InteropServices;
using RaftAkka.Platform;

namespace RaftAkka.Tool.Guarding;

/// <summary>Catches the signals that are meant for a guarded program, until it is disposed.</summary>
internal sealed class ProgramSignals : IDisposable
{
    public const int Interrupt = 2;
    public const int Kill = 9;
    public const int Terminate = 15;

    private const int Quit = 3;
    private const int BrokenPipe = 13;
    private const int Alarm = 14;
    private const int WindowChange = 28;

    private readonly PosixSignalRegistration[] _registrations;

    /// <param name="onSignal">Gets the number of each signal, on any thread.</param>
    public ProgramSignals(Action<int> onSignal) =>
        _registrations =
        [
            .. Numbers().Select(number => PosixSignalRegistration.Create((PosixSignal)number, context =>
            {
                context.Cancel = true;
                onSignal(number);
            })),
        ];

    public static void Send(int process, int signal) => _ = SendSignal(process, signal);

    /// <summary>Whether a process also gets the signals for this one's group, such as Ctrl+C.</summary>
    public static bool SharesGroup(int process) => GroupOf(process) == GroupOf(0);

    /// <summary>
    /// .NET ignores SIGPIPE, and a program would inherit that. A handler without an effect does the same for
    /// this process, and is not inherited. Managed code cannot be such a handler, but getpid can.
    /// </summary>
    public static void LetProgramsDieOfBrokenPipes()
    {
        if (OperatingSystem.IsWindows()) return;

        _ = SetHandler(BrokenPipe, NativeLibrary.GetExport(LibraryOfC(), "getpid"));
    }

    /// <summary>Ends this process by SIGINT. A shell ends a script after Ctrl+C only in that case.</summary>
    public static void DieOfInterrupt()
    {
        if (OperatingSystem.IsWindows()) return;

        _ = SetHandler(Interrupt, handler: 0);
        _ = Raise(Interrupt);
    }

    public void Dispose()
    {
        foreach (var registration in _registrations) registration.Dispose();
    }

    // On Windows, a program gets Ctrl+C from the shared console. An ignored signal stays so for the program.
    private static IEnumerable<int> Numbers()
    {
        if (OperatingSystem.IsWindows()) return [];

        int[] user = OperatingSystem.IsMacOS() ? [30, 31] : [10, 12];
        int[] all = [UnixSignals.HangUp, Interrupt, Quit, Alarm, Terminate, WindowChange, .. user];
        return all.Where(number => !UnixSignals.IsIgnored(number));
    }

    private static nint LibraryOfC() =>
        NativeLibrary.Load("libc", typeof(ProgramSignals).Assembly, DllImportSearchPath.SafeDirectories);

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int process, int signal);

    [DllImport("libc", EntryPoint = "raise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Raise(int signal);

    [DllImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint SetHandler(int signal, nint handler);

    [DllImport("libc", EntryPoint = "getpgid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GroupOf(int process);
}
