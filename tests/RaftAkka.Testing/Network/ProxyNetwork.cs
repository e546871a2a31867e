using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace RaftAkka.Testing.Network;

/// <summary>A port behind a proxy. A process listens on the private port, and announces the public one.</summary>
internal sealed record ProxiedPort(string Host, int Public, int Private)
{
    public string Address => $"{Host}:{Public}";

    public string Listen => $"{Host}:{Private}";
}

/// <summary>
/// Partitions real TCP connections without privileges. Each host has its own loopback address, which a proxy reads from Akka's handshake.
/// Across a cut, connections stay open and silent until it heals.
/// </summary>
internal sealed partial class ProxyNetwork(Func<int> findFreePort) : IDisposable
{
    /// <summary>The host of all Raft clients without a server. They announce a random name, and no address.</summary>
    public const string ClientHost = "127.0.0.1";

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<(string From, string To), TaskCompletionSource> _cuts = new();
    private int _hosts = 1;

    public string AddHost() => $"127.0.0.{Interlocked.Increment(ref _hosts)}";

    public ProxiedPort AddPort(string host)
    {
        var listener = new TcpListener(IPAddress.Parse(host), 0);
        listener.Start();
        _stop.Token.Register(listener.Dispose);
        var port = new ProxiedPort(host, ((IPEndPoint)listener.LocalEndpoint).Port, findFreePort());
        _ = AcceptAsync(listener, port, _stop.Token);
        return port;
    }

    /// <summary>Cuts or heals all links between two groups of hosts, or from hosts to the addresses of single ports.</summary>
    public void Cut(IEnumerable<string> left, IEnumerable<string> right, bool isCut = true)
    {
        foreach (var link in left.SelectMany(one => right.SelectMany(other => new[] { (one, other), (other, one) })))
        {
            if (isCut) _cuts.TryAdd(link, new TaskCompletionSource());
            else if (_cuts.TryRemove(link, out var healed)) healed.SetResult();
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    // A task ends with an exception when its socket closes. The processes notice that themselves.
    private async Task AcceptAsync(TcpListener listener, ProxiedPort port, CancellationToken stop)
    {
        while (true) _ = ForwardAsync(await listener.AcceptTcpClientAsync(stop).ConfigureAwait(false), port, stop);
    }

    private async Task ForwardAsync(TcpClient accepted, ProxiedPort port, CancellationToken stop)
    {
        using TcpClient caller = accepted, target = new(AddressFamily.InterNetwork);
        caller.NoDelay = target.NoDelay = true;
        var handshake = new byte[sizeof(int)];
        await caller.GetStream().ReadExactlyAsync(handshake, stop);
        Array.Resize(ref handshake, sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(handshake));
        await caller.GetStream().ReadExactlyAsync(handshake.AsMemory(sizeof(int)), stop);
        var announced = LoopbackHost().Match(Encoding.Latin1.GetString(handshake));
        var link = (From: announced.Success ? announced.Value : ClientHost, To: port.Host);

        // A Raft server accepts a peer only from that peer's own address.
        target.Client.Bind(new IPEndPoint(IPAddress.Parse(link.From), 0));
        await WhenOpenAsync();
        await target.ConnectAsync(IPAddress.Parse(port.Host), port.Private, stop);
        await target.GetStream().WriteAsync(handshake, stop);
        await Task.WhenAny(CopyAsync(caller, target), CopyAsync(target, caller));
        await WhenOpenAsync();

        Task WhenOpenAsync() => _cuts.TryGetValue(link, out var healed) || _cuts.TryGetValue((link.From, port.Address), out healed)
            ? healed.Task.WaitAsync(stop)
            : Task.CompletedTask;

        async Task CopyAsync(TcpClient from, TcpClient to)
        {
            var buffer = new byte[16 * 1024];
            while (await from.GetStream().ReadAsync(buffer, stop) is > 0 and var count)
            {
                await WhenOpenAsync();
                await to.GetStream().WriteAsync(buffer.AsMemory(0, count), stop);
            }
        }
    }

    [GeneratedRegex(@"127\.0\.0\.\d+")]
    private static partial Regex LoopbackHost();
}
