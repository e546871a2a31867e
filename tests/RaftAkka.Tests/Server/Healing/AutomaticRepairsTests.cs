using RaftAkka.Server.Healing;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>When a leader overwrites the state of Bea, who asks for that, without an operator.</summary>
public sealed class AutomaticRepairsTests
{
    private ServerFixture _sam = null!;
    private LeaderFixture _leader = null!;
    private AutomaticRepairs _repairs = null!;

    [Theory]
    [InlineData(true, 5, true), InlineData(false, 5, false), InlineData(true, 4, false)]
    public void A_repair_needs_healing_and_a_commit_in_the_leaders_term(bool heals, int term, bool begins)
    {
        Leads(heals, term);

        Assert.Equal(begins, IsRepairing());
        Assert.Equal(begins ? 1 : 0, _sam.Lines.With("repairing the state of bea").Length);
    }

    [Theory]
    [InlineData(ReplicaState.Differs, false, false)]
    [InlineData(ReplicaState.Outvoted, false, false)]
    [InlineData(ReplicaState.Differs, true, true)]
    public void Only_a_lost_state_is_replaced_without_a_majority_of_undisputed_states(
        ReplicaState ofAnn, bool isLost, bool begins)
    {
        Leads();
        _leader.Hears(Ann, report => report with { Replica = ofAnn });
        BeaNeeds(isLost ? RepairNeed.Lost : RepairNeed.Diverged);

        Assert.Equal(begins, IsRepairing());
    }

    [Theory, InlineData("ann"), InlineData("bea")]
    public void A_silent_server_neither_counts_nor_is_repaired(string silent)
    {
        Leads();
        _sam.Pass(500);

        if (silent == "ann") BeaNeeds(RepairNeed.Diverged);
        else _leader.Hears(Ann);

        Assert.False(IsRepairing());
    }

    [Fact]
    public void A_voter_that_has_not_reported_its_state_does_not_count()
    {
        Leads();

        _leader.ProgressOf(Ann).Report = null;

        Assert.False(IsRepairing());
    }

    [Theory, InlineData(ReplicaState.Differs), InlineData(ReplicaState.Outvoted)]
    public void A_leader_whose_state_is_disputed_stops_spreading_it(ReplicaState own)
    {
        Leads();
        BeaNeeds(RepairNeed.Lost);
        Assert.True(IsRepairing());

        _leader.GetsVerdict(own);

        Assert.False(IsRepairing());
    }

    [Theory, InlineData("done"), InlineData("removed"), InlineData("silent"), InlineData("gave up")]
    public void A_repair_ends_when_its_follower_no_longer_needs_it(string reason)
    {
        Leads();
        _repairs.Beat();
        _leader.CommitsProposals();
        _leader.TakesSnapshot(Snapshot(2, 5));
        _sam.Pass(9999);
        Assert.True(IsRepairing());
        _sam.Streams.Hears<SendSnapshot>();

        if (reason == "done") _leader.Hears(Bea, report => report with { Applied = At(2) });
        if (reason == "removed") _leader.ProgressOf(Bea).IsBeingRemoved = true;
        if (reason == "silent") _sam.Pass(1);
        if (reason == "gave up") BeaNeeds(RepairNeed.None);
        if (reason == "removed") BeaNeeds(RepairNeed.Lost);

        Assert.False(IsRepairing());
        _sam.Streams.Hears<StopSending>();
    }

    [Fact]
    public void One_repair_runs_at_a_time()
    {
        Leads();
        _repairs.Beat();
        var first = _repairs.Stream;

        _repairs.Beat();

        Assert.Same(first, _repairs.Stream);
    }

    [Fact]
    public void Only_the_failed_snapshot_of_a_repair_pauses_the_next()
    {
        Leads();
        _repairs.OnSnapshotFailed();
        Assert.True(IsRepairing());

        _repairs.OnSnapshotFailed();
        Assert.False(IsRepairing());

        _sam.MonotonicClock += SnapshotPolicy.RetryAfter;
        BeaNeeds(RepairNeed.Lost);
        Assert.True(IsRepairing());
    }

    private void Leads(bool heals = true, int term = 5)
    {
        _sam = new ServerFixture(log: [term], commit: 1, settings => settings with { Heals = heals });
        _leader = new LeaderFixture(_sam);
        _leader.Applies();
        _repairs = new AutomaticRepairs(
            _sam.Server, _sam.Members, _leader.Followers, _leader.Keeper.Replica, _leader.RepairOf);
        _leader.Hears(Ann);
        BeaNeeds(RepairNeed.Diverged);
    }

    private void BeaNeeds(RepairNeed need) =>
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted, Need = need });

    private bool IsRepairing()
    {
        _repairs.Beat();
        return _repairs.Stream is not null;
    }
}
