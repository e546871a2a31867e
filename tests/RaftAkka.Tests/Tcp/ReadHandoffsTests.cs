using Akka.Actor;
using RaftAkka.Tcp;

namespace RaftAkka.Tests.Tcp;

/// <summary>Which connections of a peer close with another one.</summary>
public sealed class ReadHandoffsTests
{
    private static readonly Address Ann = new("akka.tcp", "raftakka", "ann", 4051);

    private readonly ReadHandoffs _handoffs = new();
    private readonly List<string> _closed = [];

    [Fact]
    public void An_incoming_connection_closes_the_earlier_ones_of_its_peer()
    {
        Open("outgoing", isIncoming: false, Ann.WithProtocol("tcp"));
        Open("earlier", isIncoming: true);
        Open("another peer's", isIncoming: true, Ann.WithPort(4052));
        var link = Open("closing", isIncoming: true);
        Open("later", isIncoming: true);

        _handoffs.Remove(link, wasUsed: true);

        Assert.Equal(["outgoing", "earlier"], _closed);
    }

    [Fact]
    public void An_outgoing_connection_closes_no_other()
    {
        Open("incoming", isIncoming: true);

        _handoffs.Remove(Open("closing", isIncoming: false), wasUsed: true);

        Assert.Empty(_closed);
    }

    [Fact]
    public void A_failed_dial_of_a_client_closes_the_connections_that_Akka_did_not_answer_on()
    {
        Open("earlier", isIncoming: true);
        var dial = _handoffs.Add(Ann, isIncoming: false, isToClient: true);
        Open("later", isIncoming: true);

        _handoffs.Remove(dial, wasUsed: false);

        Assert.Equal(["earlier"], _closed);
    }

    // Akka keeps the incoming connection until the dial succeeds, and then hands the reading to it.
    [Fact]
    public void A_dial_in_progress_is_closed_when_it_succeeds()
    {
        var dial = _handoffs.Add(Ann, isIncoming: false);
        _handoffs.Remove(Open("closing", isIncoming: true), wasUsed: false);

        _handoffs.Attach(dial, () => _closed.Add("dial"));

        Assert.Equal(["dial"], _closed);
    }

    [Fact]
    public void An_abandoned_handshake_also_closes_its_successor()
    {
        var abandoned = Open("abandoned", isIncoming: true);
        Open("successor", isIncoming: true);

        _handoffs.Remove(abandoned, wasUsed: false);

        Assert.Equal(["successor"], _closed);
    }

    [Fact]
    public void A_connection_that_Akka_gave_up_spares_those_that_replace_it()
    {
        var lingering = Open("lingering", isIncoming: true);
        Open("successor", isIncoming: true);
        _handoffs.OnDisassociated(lingering);
        Open("new dial", isIncoming: false);

        _handoffs.Remove(lingering, wasUsed: false);

        Assert.Empty(_closed);
    }

    [Fact]
    public void Nothing_remains_of_a_peer_without_connections()
    {
        var first = Open("first", isIncoming: true);

        _handoffs.Remove(Open("second", isIncoming: true), wasUsed: true);
        _handoffs.Remove(first, wasUsed: true);

        Assert.Equal(0, _handoffs.Peers);
    }

    private ReadHandoffs.Link Open(string name, bool isIncoming, Address? peer = null)
    {
        var link = _handoffs.Add(peer ?? Ann, isIncoming);
        _handoffs.Attach(link, () => _closed.Add(name));
        return link;
    }
}
