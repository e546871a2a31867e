using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace RaftAkka.Platform;

/// <summary>What a socket is ready for, with the values of epoll(7).</summary>
[Flags]
internal enum Readiness : uint
{
    None = 0,
    Readable = 0x1,
    Writable = 0x4,
}

/// <summary>
/// A Linux epoll(7) instance in one-shot mode. It reports a socket to one thread, and not again before the
/// next <see cref="TryArm"/>. Closing a socket removes it. Thread-safe.
/// </summary>
internal sealed partial class Epoll(SafeFileHandle set)
{
    private const int CloseOnExec = 0x80000, Add = 1, Modify = 3, EventBytesMax = 16;
    private const uint OneShot = 1u << 30, ErrorOrHangUp = 0x8 | 0x10;

    // struct epoll_event is packed only on x86 and x64.
    private static readonly int IdAt =
        RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 4 : 8;

    /// <returns>Null on systems other than Linux, or if no file descriptor is available.</returns>
    public static Epoll? TryCreate() => OperatingSystem.IsLinux() && Create(CloseOnExec) is >= 0 and var set
        ? new Epoll(new SafeFileHandle(set, ownsHandle: true))
        : null;

    /// <summary>Arms a socket for one event, replacing any earlier registration.</summary>
    /// <returns>False if the socket is closed, or the kernel has no memory for it.</returns>
    public bool TryArm(SafeHandle socket, Readiness wanted, long id)
    {
        Span<byte> request = stackalloc byte[EventBytesMax];
        MemoryMarshal.Write(request, (uint)wanted | OneShot);
        MemoryMarshal.Write(request[IdAt..], id);
        try
        {
            // The SafeHandle keeps its descriptor open during the call, so no other socket can reuse that
            // number.
            return Control(set, Modify, socket, request) == 0 || Control(set, Add, socket, request) == 0;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Takes one event. A broken connection is reported as both readable and writable.</summary>
    /// <param name="waits">Whether to sleep until there is one. A signal also ends the sleep.</param>
    /// <param name="id">The id that was given to <see cref="TryArm"/>.</param>
    public Readiness Take(bool waits, out long id)
    {
        Span<byte> found = stackalloc byte[EventBytesMax];
        var count = Wait(set, found, 1, waits ? Timeout.Infinite : 0);
        id = MemoryMarshal.Read<long>(found[IdAt..]);
        if (count != 1) return Readiness.None;

        var events = MemoryMarshal.Read<uint>(found);
        return (events & ErrorOrHangUp) == 0 ? (Readiness)events : Readiness.Readable | Readiness.Writable;
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl")]
    private static partial int Control(SafeHandle set, int operation, SafeHandle socket, Span<byte> request);

    [LibraryImport("libc", EntryPoint = "epoll_wait")]
    private static partial int Wait(SafeHandle set, Span<byte> events, int eventsMax, int milliseconds);
}
