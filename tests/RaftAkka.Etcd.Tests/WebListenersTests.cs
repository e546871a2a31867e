using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using RaftAkka.Etcd.Http;

namespace RaftAkka.Etcd.Tests;

[Needs(Need.Sockets)]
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
}
