using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Tcp;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tests.Platform;

/// <summary>
/// While an application starts a program, the child process has a copy of each descriptor, from fork to exec.
/// These tests keep such copies.
/// </summary>
public sealed class ChildProcessTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<SafeFileHandle> _copies = [];

    [FactOn(Systems.Linux)]
    public void A_closed_directory_is_unlocked_at_once()
    {
        foreach (var isExclusive in new[] { false, true, true })
        {
            using var directory = DirectoryHandle.Open(_folder.Path, new CopyingLinux(_copies));

            Assert.True(directory.TryLock(isExclusive));
        }
    }

    [FactOn(Systems.Linux)]
    public void A_closed_file_is_unlocked_at_once()
    {
        using var directory = DirectoryHandle.Open(_folder.Path, new CopyingLinux(_copies));
        using var first = directory.OpenFile("create", "a", OpenFlags.Write | OpenFlags.Create);
        using var second = directory.OpenFile("open", "a", OpenFlags.Write);
        Assert.True(first.TryLock());
        Assert.False(second.TryLock());

        first.Dispose();

        Assert.True(second.TryLock());
    }

    [FactOn(Systems.Linux)]
    public void A_reader_that_leaves_does_not_unlock_for_another()
    {
        using var staying = ReadOnlyDisk.At(_folder.Path);

        ReadOnlyDisk.At(_folder.Path).Dispose();

        var refused = Assert.Throws<DiskException>(() => FileDisk.At(_folder.Path));
        Assert.Equal(DiskFailure.Locked, refused.Failure);
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.Sockets)]
    public void A_closed_port_is_free_at_once()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        var address = new IPEndPoint(IPAddress.Loopback, FreePorts.Find(1)[0]);
        socket.Bind(address);
        socket.Listen();
        _copies.Add(CopyOf((int)socket.Handle));
        Assert.Throws<SocketException>(() => ListenSocket.Probe(address));

        ListenSocket.Close(socket);

        Assert.Null(Record.Exception(() => ListenSocket.Probe(address)));
    }

    public void Dispose()
    {
        _copies.ForEach(copy => copy.Dispose());
        _folder.Dispose();
    }

    private static SafeFileHandle CopyOf(int descriptor)
    {
        var copy = Duplicate(descriptor);
        Assert.NotEqual(-1, copy);
        return new(copy, ownsHandle: true);
    }

    [DllImport("libc", EntryPoint = "dup")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Duplicate(int descriptor);

    private sealed class CopyingLinux(List<SafeFileHandle> copies) : LinuxFileSystem
    {
        protected override int OpenAt(SafeFileHandle directory, string name, int flags, uint mode)
        {
            var descriptor = base.OpenAt(directory, name, flags, mode);
            copies.Add(CopyOf(descriptor));
            return descriptor;
        }
    }
}
