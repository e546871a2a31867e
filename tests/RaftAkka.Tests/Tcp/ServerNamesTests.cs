using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Remote.Transport;
using Akka.TestKit;
using RaftAkka.Tcp;
using RaftAkka.Testing.Network;

namespace RaftAkka.Tests.Tcp;

/// <summary>A connection under a server's host name must come from that host.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ServerNamesTests() : PatientTestKit(
    "akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    private readonly TaskCompletionSource<IPAddress[]> _found = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task A_server_is_heard_once_its_host_name_is_looked_up()
    {
        using var transport = Transport();
        var (server, events) = await ConnectAsync(transport);
        using var socket = server;
        var heartbeat = AkkaFrames.Command(AkkaFrames.Heartbeat);
        var handshake = AkkaFrames.HandshakeOf(Sys.Name, "n2", 4051);

        await server.SendAsync(new List<ArraySegment<byte>> { AkkaFrames.OnTheWire(handshake), AkkaFrames.OnTheWire(heartbeat) });
        _found.SetResult([IPAddress.Loopback]);

        Assert.Equal(handshake, events.ExpectMsg<InboundPayload>().Payload.ToByteArray());
        Assert.Equal(heartbeat, events.ExpectMsg<InboundPayload>().Payload.ToByteArray());
        await server.SendAsync(AkkaFrames.OnTheWire(heartbeat));
        Assert.Equal(heartbeat, events.ExpectMsg<InboundPayload>().Payload.ToByteArray());
    }

    [Fact]
    public async Task A_stranger_cannot_connect_under_a_servers_host_name()
    {
        using var transport = Transport();
        var (stranger, events) = await ConnectAsync(transport);
        using var socket = stranger;

        await stranger.SendAsync(AkkaFrames.OnTheWire(AkkaFrames.HandshakeOf(Sys.Name, "n2", 4051)));
        _found.SetResult([IPAddress.Parse("192.0.2.2")]);

        events.ExpectMsg<Disassociated>();   // Akka never saw the handshake.
        Assert.Equal(0, await stranger.ReceiveAsync(new byte[1]));
    }

    private TcpTransport Transport() => new(Sys, ConfigurationFactory.ParseString(
        $"hostname = \"127.0.0.1\"\nport = 0\ninbound-messages = raft\nhandshake-timeout = {2 * Patience.Limit.TotalSeconds} s"))
    {
        HostLookups = new HostLookups(_ => _found.Task),
    };

    private async Task<(Socket Peer, TestProbe Events)> ConnectAsync(TcpTransport transport)
    {
        var (address, listener) = await transport.Listen();
        var (associations, events) = (CreateTestProbe(), CreateTestProbe());
        listener.SetResult(new ActorAssociationEventListener(associations));
        var peer = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await peer.ConnectAsync(IPAddress.Loopback, address.Port!.Value);
        associations.ExpectMsg<InboundAssociation>().Association.ReadHandlerSource.SetResult(new ActorHandleEventListener(events));
        return (peer, events);
    }
}
