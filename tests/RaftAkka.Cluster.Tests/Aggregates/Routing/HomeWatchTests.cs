using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Routing;
using static RaftAkka.Cluster.Aggregates.Routing.HomeState;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>The states of one shard's home. A tick is 50 ms, and a search repeats every 5 ticks.</summary>
public sealed class HomeWatchTests
{
    private readonly Network _network = new();
    private readonly HomeWatch _watch;

    public HomeWatchTests() => _watch = new(shard: 0, _network);

    [Fact]
    public void A_home_without_answers_is_probed_then_suspected_and_then_silent()
    {
        Assert.Equal((Answering, 0), (After(ticks: 2), _network.Probes));
        Assert.Equal((Answering, 1), (After(ticks: 1), _network.Probes));
        Assert.Equal(Suspected, After(ticks: 1));
        Assert.Equal((Suspected, false), (After(ticks: 3), _watch.IsUnreachable));
        Assert.Equal((Silent, true), (After(ticks: 1), _watch.IsUnreachable));
    }

    [Theory]
    [InlineData(4, nameof(Suspected)), InlineData(8, nameof(Silent))]
    [InlineData(5, nameof(Closed)), InlineData(5, nameof(Untold))]
    public void A_reply_leads_back_to_answering_from_each_state(int ticks, string state)
    {
        if (state == nameof(Closed)) _network.Home = new ClosedHome("a");
        if (state == nameof(Untold)) _network.Home = new UntoldHome("a/region");
        Assert.Equal(state, $"{After(ticks)}");

        _watch.OnReply();

        Assert.Equal((Answering, null), (After(ticks: 1), _watch.Detour));
    }

    [Fact]
    public void A_closed_home_stays_closed_until_the_shard_is_at_another_instance()
    {
        _network.Home = new ClosedHome("a");
        Assert.Equal(Closed, After(ticks: 5));

        _network.Home = null;
        Assert.Equal(Closed, After(ticks: 5));

        _network.Home = new ConnectedHome("a"); // A new process has the address.
        Assert.Equal(Closed, After(ticks: 5));

        _network.Home = new ConnectedHome("b");
        Assert.Equal(Silent, After(ticks: 5));
    }

    [Fact]
    public void An_untold_home_has_a_detour_until_Akka_knows_it()
    {
        _network.Home = new UntoldHome("a/region");
        Assert.Equal((Untold, "a/region"), (After(ticks: 5), _watch.Detour));

        _network.Home = new ConnectedHome("a");
        Assert.Equal((Silent, null), (After(ticks: 5), _watch.Detour));
    }

    [Fact]
    public void A_probe_may_take_twice_as_long_as_the_last_one()
    {
        After(ticks: 8);
        _watch.OnProbeAnswered();

        Assert.Equal((Answering, 600), (After(ticks: 1), _watch.ProbeTimeout.TotalMilliseconds));
        Assert.Equal(Suspected, After(ticks: 14));
        Assert.Equal(Silent, After(ticks: 1));
    }

    [Fact]
    public void After_a_long_silence_a_new_probe_corrects_the_timeout()
    {
        After(ticks: 40);
        _watch.OnProbeAnswered();
        Assert.Equal((Answering, 900), (After(ticks: 1), _watch.ProbeTimeout.TotalMilliseconds));

        _watch.OnProbeAnswered();

        Assert.Equal((Answering, 250), (After(ticks: 1), _watch.ProbeTimeout.TotalMilliseconds));
    }

    [Theory]
    [InlineData(true, 20), InlineData(false, 2)]
    public void Probes_do_not_fill_the_buffer_of_a_shard_without_a_home(bool isPlaced, int probes)
    {
        _network.Home = isPlaced ? new ConnectedHome("a") : null;

        After(ticks: 100);

        Assert.Equal(probes, _network.Probes);
    }

    [Fact]
    public void A_shard_without_a_home_may_be_moving_for_nine_seconds()
    {
        Assert.Equal((Silent, true), (After(ticks: 179), _watch.MayBeMoving));
        Assert.Equal((Silent, false), (After(ticks: 1), _watch.MayBeMoving));
    }

    [Fact]
    public void A_move_is_interrupted_if_the_shard_runs_nowhere_for_over_a_second_after_its_drain()
    {
        _network.Home = new DrainingHome();
        Assert.Equal((Silent, true), (After(ticks: 100), _watch.MayBeMoving));

        _network.Home = new NoHome();
        Assert.Equal((Silent, true), (After(ticks: 22), _watch.MayBeMoving));
        Assert.Equal((Silent, false), (After(ticks: 1), _watch.MayBeMoving));
    }

    [Fact]
    public void A_detour_ends_when_its_shard_begins_to_drain()
    {
        _network.Home = new UntoldHome("a/region");
        Assert.Equal(Untold, After(ticks: 5));

        _network.Home = new DrainingHome();

        Assert.Equal((Silent, null, true), (After(ticks: 5), _watch.Detour, _watch.MayBeMoving));
    }

    [Fact]
    public void A_notice_finds_a_silent_home_without_any_call()
    {
        _watch.OnNotice();

        Assert.Equal(Silent, After(ticks: 8, hasCalls: false));
    }

    [Fact]
    public void A_doubt_probes_only_a_home_that_has_answered_before()
    {
        _watch.Doubt();
        Assert.Equal((Answering, true), (After(ticks: 8, hasCalls: false), _watch.IsIdle));

        _watch.OnReply();
        After(ticks: 1);
        _watch.Doubt();

        Assert.Equal(Silent, After(ticks: 8, hasCalls: false));
    }

    private HomeState After(int ticks, bool hasCalls = true)
    {
        for (var tick = 0; tick < ticks; tick++) _watch.Tick(hasCalls);
        return _watch.State;
    }

    private sealed class Network : IShardNetwork
    {
        public ShardHome? Home { get; set; }

        public int Probes { get; private set; }

        public bool AreAllReachable => true;

        public bool CanProbe => true;

        public Outcome? Refusal => null;

        public void Probe(int shard) => Probes++;

        public Task<ShardHome?> FindHomeAsync(int shard) => Task.FromResult(Home);

        public void Send(int shard, AggregateRequest request, string? standIn) => throw Unused();

        public void Send(int shard, DueNotice notice, string? standIn) => throw Unused();

        public Task<bool> AwaitsRetryAsync(int shard, DueNotice message, string? standIn) => throw Unused();

        public Task<IReadOnlyList<StandIn>> FindStandInsAsync(TimeSpan timeout) => throw Unused();

        public Task<string?> FindCauseAsync() => throw Unused();

        private static NotSupportedException Unused() => new("A watch only probes, and looks for the home.");
    }
}
