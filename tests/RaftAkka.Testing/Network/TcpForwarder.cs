using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace RaftAkka.Testing.Network;

/// <summary>Takes connections at one address and passes them on to another, like a port mapping.</summary>
internal sealed class TcpForwarder : IDisposable
{
    private readonly TcpListener _listener;
    private readonly int _target;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<TcpClient> _callers = [];
    private readonly ConcurrentDictionary<TcpClient, Task> _heldUntil = [];

    public TcpForwarder(IPAddress address, int port, int target)
    {
        (_listener, _target) = (new TcpListener(address, port), target);
        _listener.Start();
        _ = AcceptAllAsync();
    }

    /// <summary>Whether new connections pass through a <see cref="SlowLink"/>.</summary>
    public bool IsSlow { get; init; }

    /// <summary>Gets the bytes of both directions, a list of chunks for each; null to keep none.</summary>
    public ConcurrentBag<ConcurrentQueue<byte[]>>? Capture { get; init; }

    public int Connections => _callers.Count;

    /// <summary>Breaks the open connections. New ones are passed on again.</summary>
    public void Cut()
    {
        foreach (var caller in _callers) caller.Dispose();
    }

    /// <summary>Breaks the open connections, but their targets notice nothing until a task ends.</summary>
    public void CutCallersOnly(Task until)
    {
        foreach (var caller in _callers) _heldUntil[caller] = until;
        Cut();
    }

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAllAsync()
    {
        try
        {
            while (true) _ = PassOnAsync(await _listener.AcceptTcpClientAsync(_stop.Token), _stop.Token);
        }
        catch (Exception ended) when (ended is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private Task CopyAsync(Stream from, Stream to, CancellationToken stop) =>
        IsSlow ? SlowLink.CopyAsync(from, to, stop)
        : Capture is null ? from.CopyToAsync(to, stop)
        : CaptureAsync(from, to, stop);

    private async Task CaptureAsync(Stream from, Stream to, CancellationToken stop)
    {
        var (chunks, buffer) = (new ConcurrentQueue<byte[]>(), new byte[64 << 10]);
        Capture!.Add(chunks);
        while (await from.ReadAsync(buffer, stop) is > 0 and var count)
        {
            chunks.Enqueue(buffer[..count]);
            await to.WriteAsync(buffer.AsMemory(0, count), stop);
        }
    }

    private async Task PassOnAsync(TcpClient caller, CancellationToken stop)
    {
        _callers.Enqueue(caller);
        using var from = caller;
        using var to = new TcpClient();
        try
        {
            await to.ConnectAsync(IPAddress.Loopback, _target, stop);
            await Task.WhenAny(
                CopyAsync(from.GetStream(), to.GetStream(), stop), CopyAsync(to.GetStream(), from.GetStream(), stop));
        }
        catch (Exception ended) when (ended is OperationCanceledException or SocketException or IOException)
        {
            // Nobody listens there yet, or one side is gone.
        }

        if (_heldUntil.TryGetValue(caller, out var until)) await until;
    }
}
