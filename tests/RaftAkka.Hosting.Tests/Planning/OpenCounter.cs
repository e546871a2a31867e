using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Hosting.Tests.Planning;

/// <summary>Counts how often a file is read, with Linux's inotify.</summary>
internal sealed class OpenCounter : IDisposable
{
    private const int NonBlocking = 0x800;
    private const int CloseOnExec = 0x80000;
    private const int Opened = 0x20;
    private const int ClosedAfterReading = 0x10;
    private const int EventBytes = 16;
    private const int MaskOffset = 4;

    private readonly SafeFileHandle _events = new(Create(NonBlocking | CloseOnExec), ownsHandle: true);

    // The kernel merges equal events that follow each other, so this also asks for the closing.
    public OpenCounter(string file) =>
        Assert.True(Watch(_events, Encoding.UTF8.GetBytes(file + '\0'), Opened | ClosedAfterReading) >= 0);

    /// <summary>The count since the last call.</summary>
    public int Take()
    {
        var buffer = new byte[1024 * EventBytes];
        var length = (int)Math.Max(Read(_events, buffer, buffer.Length), 0);
        return buffer[..length].Chunk(EventBytes)
            .Count(one => BitConverter.ToInt32(one, MaskOffset) == Opened);
    }

    public void Dispose() => _events.Dispose();

    [DllImport("libc", EntryPoint = "inotify_init1")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Create(int flags);

    [DllImport("libc", EntryPoint = "inotify_add_watch")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Watch(SafeFileHandle events, byte[] path, int mask);

    [DllImport("libc", EntryPoint = "read")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Read(SafeFileHandle events, [Out] byte[] buffer, nint count);
}
