using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using RaftAkka.Testing.Network;

namespace RaftAkka.Tests.Tcp;

/// <summary>On a starved machine, the handshake of a connection that the peer has given up can arrive after that of a live one.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SecondConnectionTests() : PatientTestKit(Remoting)
{
    private static readonly Config Remoting = ConfigurationFactory.ParseString(
        """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        }
        """).WithFallback(Patience.Akka).WithFallback(ReferenceConfig.Default);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_peer_is_heard_again_after_its_second_connection_has_closed(bool isFirstOutgoing)
    {
        using var peer = ActorSystem.Create(Sys.Name, Remoting);
        await (isFirstOutgoing ? ReachesAsync(Sys, peer) : ReachesAsync(peer, Sys));
        var associations = CreateTestProbe();
        Sys.EventStream.Subscribe(associations, typeof(AssociatedEvent));

        using (var stale = await Stranger.ConnectAsync(AddressOf(Sys).Port!.Value))
        {
            var uid = (ulong)AddressUidExtension.Uid(peer);
            await stale.SendAsync(AkkaFrames.HandshakeOf(peer.Name, "127.0.0.1", AddressOf(peer).Port!.Value, uid));
            await associations.ExpectMsgAsync<AssociatedEvent>();
        }

        await ReachesAsync(peer, Sys);
    }

    [Fact]
    public async Task A_server_can_close_its_connections_with_a_peer_and_start_afresh()
    {
        using var peer = ActorSystem.Create(Sys.Name, Remoting);
        await ReachesAsync(peer, Sys);
        Sys.EventStream.Subscribe(TestActor, typeof(DisassociatedEvent));

        RaftAkka.Peers.PeerLinks.Disconnect(Sys, AddressOf(peer));

        Assert.Equal(AddressOf(peer), (await ExpectMsgAsync<DisassociatedEvent>()).RemoteAddress);
        await ReachesAsync(peer, Sys);
    }

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    // Akka drops messages while it reconnects.
    private Task ReachesAsync(ActorSystem from, ActorSystem to) => AwaitAssertAsync(
        () => from.ActorSelection(new RootActorPath(AddressOf(to)) / "user").ResolveOne(TimeSpan.FromSeconds(1)), Patience.Limit);
}
