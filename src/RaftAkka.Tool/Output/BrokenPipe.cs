using System.Runtime.InteropServices;

namespace RaftAkka.Tool.Output;

/// <summary>Detects that the reader of standard output has ended, as <c>head</c> does. .NET hides this error from writes.</summary>
internal static class BrokenPipe
{
    private const int StandardOutput = 1;
    private const short ErrorOrHangUp = 0x8 | 0x10;   // POLLERR and POLLHUP, which poll reports without being asked.

    public static bool IsStandardOutput()
    {
        var output = new PollDescriptor(StandardOutput, Requested: 0, Returned: 0);
        return !OperatingSystem.IsWindows() && Poll(ref output, count: 1, timeout: 0) == 1 && (output.Returned & ErrorOrHangUp) != 0;
    }

    [DllImport("libc", EntryPoint = "poll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Poll(ref PollDescriptor descriptor, nuint count, int timeout);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollDescriptor(int Descriptor, short Requested, short Returned);
}

/// <summary>Ends a command whose further output nobody would read.</summary>
internal sealed class BrokenPipeException() : IOException("Broken pipe.");
