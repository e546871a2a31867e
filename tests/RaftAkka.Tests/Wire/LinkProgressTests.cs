using Akka.Actor;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

public sealed class LinkProgressTests
{
    private static readonly Address Peer = new("akka.tcp", "raftakka", "n2", 4051);

    private readonly BusyLinks _links;
    private readonly LinkProgress _link;
    private TimeSpan _now;

    public LinkProgressTests()
    {
        _links = new BusyLinks(() => _now);
        _link = new LinkProgress(_links, Peer);
    }

    [Fact]
    public void Large_frames_that_arrive_quickly_make_no_link_busy()
    {
        Assert.False(ReadsAt(0, endsInsideFrame: true) || ReadsAt(20, endsInsideFrame: false));
        Assert.False(ReadsAt(200, endsInsideFrame: true) || ReadsAt(220, endsInsideFrame: false));

        Assert.False(IsBusyAt(400));
    }

    [Fact]
    public void A_slow_frame_gets_a_receipt_every_interval()
    {
        int[] times = [0, 50, 100, 150, 200];

        Assert.Equal([100, 200], times.Where(at => ReadsAt(at, endsInsideFrame: true)).ToArray());
        Assert.True(_links.Contains("raftakka", "n2:4051"));
    }

    [Fact]
    public void A_frame_that_stops_arriving_counts_for_three_seconds()
    {
        ReadsAt(0, endsInsideFrame: true);

        Assert.Equal((false, true, false), (IsBusyAt(99), IsBusyAt(2999), IsBusyAt(3000)));
    }

    [Fact]
    public void A_receipt_makes_the_link_busy_until_it_closes()
    {
        _link.OnReceipt();
        Assert.True(IsBusyAt(1000));

        _link.OnClosed();

        Assert.False(IsBusyAt(1000));
    }

    [Fact]
    public void Nobody_else_can_make_a_servers_link_busy()
    {
        new LinkProgress(_links, Peer.WithSystem("client")).OnReceipt();
        new LinkProgress(_links, Peer) { IsGenuine = () => false }.OnReceipt();

        Assert.False(IsBusyAt(0));
    }

    private bool ReadsAt(int milliseconds, bool endsInsideFrame)
    {
        _now = TimeSpan.FromMilliseconds(milliseconds);
        return _link.OnRead(endsInsideFrame);
    }

    private bool IsBusyAt(int milliseconds)
    {
        _now = TimeSpan.FromMilliseconds(milliseconds);
        return _links.Contains(Peer);
    }
}
