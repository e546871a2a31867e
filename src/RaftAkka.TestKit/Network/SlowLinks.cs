using RaftAkka.Hosts;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Engine;
using RaftAkka.Wire;

namespace RaftAkka.TestKit.Network;

/// <summary>The speed of each of a machine's connections. The slower end of a connection decides.</summary>
/// <param name="BitsPerSecond">The bandwidth in each direction.</param>
/// <param name="RoundTrip">The round trip of a small message.</param>
internal readonly record struct LinkSpeed(double BitsPerSecond, TimeSpan RoundTrip)
{
    public static readonly LinkSpeed Unlimited = new(double.PositiveInfinity, TimeSpan.Zero);
}

/// <summary>
/// Makes messages cost time by their size. A connection carries one message after the other, in bursts as TCP
/// does, and both ends notice its progress with the transport's own <see cref="LinkProgress"/>.
/// </summary>
internal sealed class SlowLinks(EventLoop loop, NetworkModel network)
{
    private const int EnvelopeBytes = 200;
    private const double InitialWindowBytes = 14_000;

    // A long message may overflow its receiver's queue. All connections of that machine then lose packets.
    private static readonly TimeSpan OverflowAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, (TimeSpan From, TimeSpan To)> _stalls = [];
    private readonly Dice _dice = loop.Dice.Fork("slow links");
    private readonly Dictionary<(string From, string To), (TimeSpan Sent, TimeSpan Arrived)> _last = [];
    private readonly Dictionary<(Host Own, Host Peer), LinkProgress> _progress = [];

    /// <summary>The slow machines, by name.</summary>
    public Dictionary<string, LinkSpeed> Speeds { get; } = [];

    /// <summary>Whether the ends notice progress. False is a bug to be caught.</summary>
    public bool ReportsProgress { get; set; } = true;

    public TimeSpan RoundTrip(string one, string other) =>
        Later(SpeedOf(one).RoundTrip, SpeedOf(other).RoundTrip);

    /// <summary>Calls <paramref name="arrived"/> after the last byte, unless the sender has died.</summary>
    public void Carry(Host from, string to, Func<Host?> receiver, int bytes, Action arrived)
    {
        var (one, other) = (SpeedOf(from.Name), SpeedOf(to));
        var last = _last.GetValueOrDefault((from.Name, to));
        var isFast = one == LinkSpeed.Unlimited && other == LinkSpeed.Unlimited && last.Arrived < loop.Now;

        // A dead process has no connection, so later messages to it do not queue up for its successor.
        if (isFast || receiver() is not { IsAlive: true })
        {
            arrived();
            return;
        }

        var roundTrip = RoundTrip(from.Name, to);
        var start = Later(Later(last.Sent, loop.Now), Later(EndOfStall(from.Name), EndOfStall(to)));
        var rate = Math.Min(one.BitsPerSecond, other.BitsPerSecond);
        var slowStart = start > loop.Now ? 0 : Math.Floor(Math.Log2(1 + (bytes / InitialWindowBytes)));
        var end = start + TimeSpan.FromSeconds(8 * (bytes + EnvelopeBytes) / rate) + (roundTrip * slowStart);
        var arrival = Later(end + (roundTrip / 2), last.Arrived + TimeSpan.FromTicks(1));
        _last[(from.Name, to)] = (end, arrival);
        if (end - start > OverflowAfter && _dice.Chance(0.3))
            _stalls[to] = (start + OverflowAfter, start + OverflowAfter + (2 * roundTrip));
        ReadAt(end - start < LinkProgress.Interval ? arrival : start + (roundTrip / 2));

        void ReadAt(TimeSpan time) => loop.Agenda.Plan(time < arrival ? time : arrival, null, Read);

        void Read()
        {
            if (!from.IsAlive && loop.Now < arrival) return;

            if (receiver() is { } host) OnRead(from, host, endsInsideFrame: loop.Now < arrival, roundTrip);
            if (loop.Now >= arrival) arrived();
            else ReadAt(loop.Now + Pause(roundTrip));
        }
    }

    /// <summary>Forgets the connections of a host that was killed.</summary>
    public void Forget(Host host)
    {
        foreach (var ends in _progress.Keys.Where(ends => ends.Own == host || ends.Peer == host).ToArray())
            _progress.Remove(ends);
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private LinkSpeed SpeedOf(string name) => Speeds.GetValueOrDefault(name, LinkSpeed.Unlimited);

    private TimeSpan EndOfStall(string name) =>
        _stalls.TryGetValue(name, out var stall) && loop.Now >= stall.From ? stall.To : TimeSpan.Zero;

    // A lost packet holds up the bytes after it for TCP's retransmission timeout.
    private TimeSpan Pause(TimeSpan roundTrip) =>
        Later(roundTrip, LinkProgress.Interval)
        + (_dice.Chance(0.05) ? (2 * roundTrip) + (4 * LinkProgress.Interval) : default);

    private void OnRead(Host from, Host to, bool endsInsideFrame, TimeSpan roundTrip)
    {
        if (!Hears(to, from) || !to.Run(() => ProgressOf(to, from).OnRead(endsInsideFrame))) return;

        loop.Agenda.Plan(loop.Now + (roundTrip / 2), null, () =>
        {
            if (Hears(from, to)) from.Run(ProgressOf(from, to).OnReceipt);
        });
    }

    private bool Hears(Host own, Host peer) =>
        ReportsProgress && own is { IsAlive: true, IsPaused: false } && peer.IsAlive
        && !network.IsCut(peer.Name, own.Name);

    private LinkProgress ProgressOf(Host own, Host peer) => _progress.GetValueOrDefault((own, peer))
        ?? (_progress[(own, peer)] = new LinkProgress(RaftHost.Of(own.System).BusyLinks, peer.Address));
}
