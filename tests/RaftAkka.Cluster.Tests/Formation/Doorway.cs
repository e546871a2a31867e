using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>What happens to a dial.</summary>
public enum Dial
{
    Passes,

    /// <summary>The transport throws, as it does for a name that does not resolve.</summary>
    IsRefused,

    /// <summary>The port accepts and closes, as it does at its limit of connections.</summary>
    IsClosed,

    /// <summary>The answer is neither TLS's handshake nor Akka's.</summary>
    GetsNonsense,
    GetsNoAnswer,
}

/// <summary>The public port of an actor system on loopback. It forwards connections, or fails them.</summary>
[Needs(Need.Sockets)]
internal sealed class Doorway : IDisposable
{
    private readonly ConcurrentQueue<Socket> _sockets = new();
    private TcpListener? _listener;
    private volatile Dial _dial;
    private int _failed;

    public int Port { get; } = FreePorts.Find(1)[0];

    /// <summary>The port on which the actor system listens.</summary>
    public int Target { get; } = FreePorts.Find(1)[0];

    /// <summary>The number of dials that it has accepted, but not forwarded.</summary>
    public int Failed => Volatile.Read(ref _failed);

    public void From(Dial now)
    {
        _dial = now;
        if (now == Dial.IsRefused)
        {
            _listener?.Dispose();
            _listener = null;
        }
        else if (_listener is null)
        {
            _listener = new TcpListener(IPAddress.Loopback, Port);
            _listener.Start();
            _ = AcceptAsync(_listener);
        }
    }

    public void ResetConnections()
    {
        while (_sockets.TryDequeue(out var socket)) socket.Close(timeout: 0);
    }

    public void Dispose()
    {
        _listener?.Dispose();
        ResetConnections();
    }

    private static async Task CopyAsync(Socket from, Socket to)
    {
        await new NetworkStream(from).CopyToAsync(new NetworkStream(to))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        to.Shutdown(SocketShutdown.Send);
    }

    // The tasks end with an exception when their sockets close.
    private async Task AcceptAsync(TcpListener listener)
    {
        while (true) _ = ServeAsync(await listener.AcceptSocketAsync().ConfigureAwait(false), _dial);
    }

    private async Task ServeAsync(Socket caller, Dial dial)
    {
        _sockets.Enqueue(caller);
        if (dial != Dial.Passes)
        {
            Interlocked.Increment(ref _failed);
            if (dial == Dial.IsClosed) caller.Dispose();
            if (dial == Dial.GetsNonsense) caller.Send("HTTP/1.1 400 Bad Request\r\n\r\n"u8);
            return;
        }

        var target = new Socket(SocketType.Stream, ProtocolType.Tcp);
        _sockets.Enqueue(target);
        await target.ConnectAsync(IPAddress.Loopback, Target).ConfigureAwait(false);
        await Task.WhenAll(CopyAsync(caller, target), CopyAsync(target, caller)).ConfigureAwait(false);
    }
}
