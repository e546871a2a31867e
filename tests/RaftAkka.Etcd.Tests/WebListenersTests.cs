using System.Net;
using System.Net.Sockets;
using Akka.Event;
using Microsoft.AspNetCore.Connections.Features;
using RaftAkka.Etcd.Http;
using RaftAkka.Inbound;

namespace RaftAkka.Etcd.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class WebListenersTests
{
    [Fact]
    public async Task TCP_probes_an_idle_connection()
    {
        var listeners = new WebListeners(new(1, 1), "full", (_, _) => null, Warnings: null);
        await using var listener = await listeners.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), default);
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.EndPoint);

        await using var accepted = await listener.AcceptAsync();

        var socket = accepted!.Features.Get<IConnectionSocketFeature>()!.Socket;
        Assert.NotEqual(0, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(30, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
    }

    [Theory, InlineData(typeof(OutOfMemoryException)), InlineData(typeof(ObjectDisposedException))]
    public async Task An_exception_costs_only_its_own_connection_even_if_its_warning_fails(Type type)
    {
        var failures = new Queue<Exception>([(Exception)Activator.CreateInstance(type, "injected")!]);
        var warnings = new RemoteWarnings(
            NoLogger.Instance, () => failures.Count == 0 ? throw new InsufficientMemoryException() : default);
        var listeners = new WebListeners(
            new(1, 1), "full", (_, _) => failures.TryDequeue(out var one) ? throw one : null, warnings);
        await using var listener = await listeners.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), default);
        var accepting = listener.AcceptAsync().AsTask();
        using TcpClient first = new(), second = new();

        await first.ConnectAsync((IPEndPoint)listener.EndPoint);
        Assert.Equal(0, await first.Client.ReceiveAsync(new byte[1]).WaitAsync(Patience.Limit));
        await second.ConnectAsync((IPEndPoint)listener.EndPoint);

        await using var accepted = await accepting.WaitAsync(Patience.Limit);
        var port = ((IPEndPoint)second.Client.LocalEndPoint!).Port;
        Assert.Equal(port, ((IPEndPoint)accepted!.RemoteEndPoint!).Port);
    }

    [Fact]
    public async Task Only_the_unbinding_ends_the_accepts()
    {
        var listeners = new WebListeners(new(1, 1), "full", (_, _) => null, Warnings: null);
        await using var listener = await listeners.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), default);
        var accepting = listener.AcceptAsync().AsTask();

        await listener.UnbindAsync();

        Assert.Null(await accepting.WaitAsync(Patience.Limit));
    }
}
