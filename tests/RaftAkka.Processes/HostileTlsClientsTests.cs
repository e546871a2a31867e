using System.Text;
using RaftAkka.Processes.Support;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Testing.Network;

namespace RaftAkka.Processes;

/// <summary>
/// What the owner of a client's certificate can do to a server beyond its roles, and what strangers can do without one: nothing.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class HostileTlsClientsTests(TlsServer server) : IClassFixture<TlsServer>
{
    private const int IdleConnections = 300;
    private const int KilobytesEachMax = 200;

    private static readonly byte[] BeginningOfAHandshake = [0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3];

    // The benchmark 'stress --only idle' holds 3,000 connections for a minute.
    [Fact]
    [Needs(Need.LongRun)]
    public async Task Idle_connections_take_little_memory_and_a_client_is_served_throughout()
    {
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("k", "0");
        var idle = new List<Stranger>();
        try
        {
            await ConnectAsync();
            var before = ProcessList.ResidentMegabytes(server.Node.Id);
            while (idle.Count <= IdleConnections)
            {
                await ConnectAsync();
                if (idle.Count % 10 == 0) await client.Keys.PutAsync("k", $"{idle.Count}");
            }

            var each = (ProcessList.ResidentMegabytes(server.Node.Id) - before) * 1024 / IdleConnections;
            Assert.InRange(each, int.MinValue, KilobytesEachMax);
            Assert.Equal($"{IdleConnections}", (await client.Keys.GetAsync("k"))?.ValueText);
        }
        finally
        {
            foreach (var stranger in idle) stranger.Dispose();
        }

        async Task ConnectAsync() =>
            idle.Add(await Stranger.WithHandshakeAsync(server.Port, idle.Count + 1, certificate: server.Certificate));
    }

    // A port scan, a slow handshake and a browser.
    [Fact]
    public async Task Connections_without_a_handshake_are_closed()
    {
        using var scan = await Stranger.ConnectAsync(server.Port);
        using var slow = await Stranger.ConnectAsync(server.Port);
        using var browser = await Stranger.ConnectAsync(server.Port);
        await slow.SendBytesAsync(BeginningOfAHandshake);
        await browser.SendBytesAsync(Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\nHost: x\r\n\r\n"));

        await Task.WhenAll(scan.ClosedAsync(), slow.ClosedAsync(), browser.ClosedAsync());

        await AssertServesAsync();
    }

    [FactOn(Systems.WithLoopbackRange)]
    public async Task A_client_can_send_neither_Akkas_own_messages_nor_those_of_servers()
    {
        using var client = await Stranger.WithHandshakeAsync(server.Port, host: "127.0.0.8", certificate: server.Certificate);
        foreach (var (path, serializer, manifest) in HostileFramesTests.Messages)
            await client.TellAsync(path, AkkaFrames.Payload(serializer, manifest));
        await server.Node.ComplainsAsync("was dropped: a message that is not one of Raft's");

        using var peer = await Stranger.WithHandshakeAsync(server.Port, host: "127.0.0.9", certificate: server.Certificate);
        var header = new MessageHeader(new ClusterId("demo"), new GroupName("raft"), new ServerId("n1"), new Term(1_000));
        foreach (var (_, forge) in ForgedMessagesTests.Attacks)
            await peer.TellAsync("/user/raft/server", RaftPayload.Of(forge(header)));
        await peer.BecomeClientAsync("demo");   // The server has read all messages before this one.
        await server.Node.ComplainsAsync("the certificate CN=app has the role write, read, and this needs the role peer");

        await AssertServesAsync();
        await using var served = new TestClient(server.ClientFile);
        Assert.InRange((await served.SettledAsync()).Term.Value, 1, 999);
    }

    private async Task AssertServesAsync()
    {
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("served", "yes");
        Assert.True(server.Node.IsRunning);
    }
}
