using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Tests.Tcp;

/// <summary>Forwards connections to a port on loopback, and disturbs the latest one.</summary>
internal sealed class Relay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private volatile Socket[] _sockets = [];
    private volatile Task _resumed = Task.CompletedTask;

    /// <returns>The port of the relay.</returns>
    public int Start(int target)
    {
        _listener.Start();
        _ = AcceptAsync(target);
        return ((IPEndPoint)_listener.LocalEndpoint).Port;
    }

    /// <summary>Forwards nothing until a task ends.</summary>
    public void Pause(Task until) => _resumed = until;

    /// <summary>If set, each byte of the caller needs a permit.</summary>
    public SemaphoreSlim? Permits { get; set; }

    /// <summary>Sends bytes to the caller.</summary>
    public void Inject(byte[] bytes) => _sockets[0].Send(bytes);

    /// <summary>Closes the caller's side. The other side then closes in order.</summary>
    public void Close(bool withReset)
    {
        if (withReset) _sockets[0].Close(timeout: 0);
        else _sockets[0].Shutdown(SocketShutdown.Send);
    }

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var socket in _sockets) socket.Dispose();
    }

    // The tasks end with an exception when their sockets close.
    private async Task AcceptAsync(int port)
    {
        while (true)
        {
            var caller = await _listener.AcceptSocketAsync().ConfigureAwait(false);
            var target = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await target.ConnectAsync(IPAddress.Loopback, port).ConfigureAwait(false);
            _sockets = [caller, target];
            _ = Task.WhenAll(CopyAsync(caller, target), CopyAsync(target, caller));
        }
    }

    private async Task CopyAsync(Socket from, Socket to)
    {
        var buffer = new byte[1 << 16];
        try
        {
            while (await from.ReceiveAsync(buffer).ConfigureAwait(false) is > 0 and var count)
            {
                await _resumed.ConfigureAwait(false);
                var sent = 0;
                for (; sent < count && from == _sockets[0] && Permits is { } permits; sent++)
                {
                    await permits.WaitAsync().ConfigureAwait(false);
                    await to.SendAsync(buffer.AsMemory(sent, 1)).ConfigureAwait(false);
                }

                await to.SendAsync(buffer.AsMemory(sent, count - sent)).ConfigureAwait(false);
            }
        }
        finally
        {
            to.Shutdown(SocketShutdown.Send);
        }
    }
}
