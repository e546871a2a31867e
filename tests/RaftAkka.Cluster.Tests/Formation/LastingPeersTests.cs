using Akka.Actor;
using Google.Protobuf;
using RaftAkka.Tcp;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class LastingPeersTests
{
    private const ulong Uid = 7;

    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(3);
    private static readonly Address Dialed = new("tcp", "shop", "192.0.2.1", 4052);
    private static readonly Address Origin = Dialed.WithProtocol("akka.tcp");

    // Akka's handshake, without its address.
    private static readonly ByteString Plain =
        ByteString.CopyFrom(0x12, 13, 8, 1, 0x12, 9, 0x11, (byte)Uid, 0, 0, 0, 0, 0, 0, 0);

    private static readonly ByteString Lasting = ControlFrame.AsLasting(Plain);

    private readonly LastingPeers _peers;
    private TimeSpan _now;

    public LastingPeersTests()
    {
        _peers = new LastingPeers(OutageMax, () => _now);
        _peers.OnHandshake(Origin, Lasting);
    }

    [Fact]
    public void A_peer_is_forgotten_when_all_dials_have_failed_for_the_longest_outage()
    {
        _now += 2 * OutageMax;
        Assert.True(_peers.OnDial(Dialed));

        _now += OutageMax / 2;
        Assert.False(_peers.OnDial(Dialed));
        Assert.Equal(Lasting, _peers.HandshakeOf(Dialed));

        _now += OutageMax / 2;
        Assert.Null(_peers.HandshakeOf(Dialed));
    }

    [Fact]
    public void A_handshake_ends_the_outage()
    {
        _peers.OnDial(Dialed);
        _peers.OnHandshake(Dialed, Lasting);

        _now += OutageMax;

        Assert.Equal(Lasting, _peers.HandshakeOf(Dialed));
    }

    [Fact]
    public void A_peer_that_is_rolled_back_to_a_release_without_the_promise_is_forgotten()
    {
        _peers.OnHandshake(Origin, Plain);

        Assert.Null(_peers.HandshakeOf(Dialed));
    }

    [Fact]
    public void The_late_farewell_of_an_earlier_incarnation_changes_nothing()
    {
        _peers.Forget(Origin, Uid - 1);
        Assert.Equal(Lasting, _peers.HandshakeOf(Dialed));

        _peers.Forget(Origin, Uid);
        Assert.Null(_peers.HandshakeOf(Dialed));
    }
}
