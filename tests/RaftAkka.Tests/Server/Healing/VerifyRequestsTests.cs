using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>An operator's requests to repair a server. Sam's state has the hash "a".</summary>
public sealed class VerifyRequestsTests
{
    private readonly ServerFixture _sam = new(log: [5], commit: 1);
    private readonly LeaderFixture _leader;
    private readonly VerifyFixture _verify;

    public VerifyRequestsTests()
    {
        _leader = new LeaderFixture(_sam);
        _verify = new VerifyFixture(_sam, _leader);
    }

    [Theory]
    [InlineData("bea", "a", "a", "^$")]
    [InlineData("tim", "a", "a", "it is not a member")]
    [InlineData("bea", "a", "", "it could not be compared")]
    [InlineData("sam", "b", "c", "it leads")]
    [InlineData("bea", "b", "c", "do not prove which state is right")]
    public void A_needless_or_unsafe_repair_ends_after_the_comparison(
        string target, string ann, string bea, string problem)
    {
        _verify.Asks(repair: new ServerId(target));

        _verify.Compares(ann, bea);

        Assert.Matches(problem, _sam.Cora.Hears<ReplicasVerified>().Problem);
    }

    [Theory]
    [InlineData("a", "^$"), InlineData("b", "differs again at index 1")]
    public void A_repair_replaces_the_state_and_compares_again(string hashAfter, string problem)
    {
        _verify.RepairsBea();
        _leader.Hears(Bea, report => report with { Applied = At(2) });
        _verify.Requests.Beat();
        _verify.Requests.Beat();
        _sam.Cora.HearsNothing();
        Assert.Null(_verify.Requests.Stream);
        Assert.Single(_sam.SentTo(Bea).OfType<DigestVerdict>());

        _verify.Compares(ann: "a", bea: hashAfter);

        Assert.Matches(problem, _sam.Cora.Hears<ReplicasVerified>().Problem);
    }

    [Fact]
    public void A_forced_repair_overrules_a_follower_that_no_majority_outvotes()
    {
        _verify.Asks(repair: Bea, force: true);
        _verify.Compares(ann: "b", bea: "c");

        _verify.Requests.Beat();

        Assert.Equal(ReplicaState.Outvoted, Assert.IsType<DigestVerdict>(_sam.SentTo(Bea)[^1]).State);
    }

    [Fact]
    public void A_failed_snapshot_ends_the_repair()
    {
        _verify.RepairsBea();

        _verify.Requests.OnSnapshotFailed("the disk is full");

        Assert.Matches("take a snapshot: the disk is full", _sam.Cora.Hears<ReplicasVerified>().Problem);
        Assert.Null(_verify.Requests.Stream);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_repair_of_a_silent_follower_continues_only_while_its_client_waits(bool waits)
    {
        _verify.RepairsBea();
        _sam.Pass(10_000);
        if (waits) _verify.Asks(repair: Bea);

        _verify.Requests.Beat();

        Assert.Equal(waits, _verify.Requests.Stream is not null);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_outvoted_leader_never_spreads_its_state(bool hasBegun)
    {
        if (hasBegun) _verify.RepairsBea();
        _leader.GetsVerdict(ReplicaState.Outvoted);
        _sam.SentTo(Ann);

        _verify.Asks(repair: Bea, force: true);
        _verify.Comparisons.Beat();
        _verify.Requests.Beat();

        Assert.Null(_verify.Requests.Stream);
        Assert.Empty(_sam.SentTo(Ann));
    }

    [Fact]
    public void A_leader_that_the_first_comparison_outvotes_leaves_the_answer_to_the_next()
    {
        _verify.Asks(repair: Bea, force: true);

        _verify.Compares(ann: "b", bea: "b");

        _sam.Cora.HearsNothing();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_repair_needs_force_if_the_leaders_state_or_the_followers_is_in_dispute(bool isLeaders)
    {
        if (isLeaders) _leader.GetsVerdict(ReplicaState.Differs);
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(1, 5, Members("ann bea cid sam tim"))));
        _leader.Followers.Update(_sam.Members, At(1), _sam.MonotonicClock);
        _verify.Passes(0);
        _verify.Asks(repair: Bea);

        // Without a majority, a digest is only compared with those of its format.
        Digest Of(string format, string hash) => new() { Format = format, Hash = hash };
        if (isLeaders) _verify.Compares(Of("1", "a"), Of("2", "b"), Of("2", "c"), Of("2", "b"), Of("2", "b"));
        else _verify.Compares(Of("1", "a"), Of("1", "a"), Of("2", "b"), Of("2", "c"), Of("3", "d"));

        Assert.Matches("do not prove which state is right", _sam.Cora.Hears<ReplicasVerified>().Problem);
    }

    [Fact]
    public void A_repair_that_nobody_awaits_continues_while_its_follower_answers()
    {
        _verify.RepairsBea();
        _sam.Pass(9999);

        _verify.Requests.Beat();

        Assert.NotNull(_verify.Requests.Stream);
    }

    [Fact]
    public void A_second_client_waits_until_the_first_has_given_up()
    {
        var clem = new RecordingActor("clem");
        var request = new VerifyReplicas(ServerStory.Cluster, ServerStory.Group, Ann, false);
        _verify.RepairsBea();
        _sam.Pass(1999);
        _verify.Requests.OnRequest(request, clem);
        Assert.NotNull(_verify.Requests.Stream);

        _sam.Pass(1);
        _verify.Requests.OnRequest(request, clem);

        Assert.Null(_verify.Requests.Stream);
    }

    [Fact]
    public void A_replaced_request_does_not_end_its_successor()
    {
        _verify.Asks(repair: Ann);
        _verify.Asks(repair: Bea);

        _verify.Compares(ann: "a", bea: "b");

        _sam.Cora.HearsNothing();
    }

    [Fact]
    public void A_follower_that_has_restarted_since_the_comparison_is_not_overruled()
    {
        _verify.Asks(repair: Bea, force: true);
        _verify.Compares(ann: "b", bea: "c");
        _sam.SentTo(Bea);
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Restored });

        _verify.Requests.Beat();
        _leader.Hears(Bea);
        _verify.Requests.Beat();

        Assert.Empty(_sam.SentTo(Bea));
    }

    [Fact]
    public void A_repair_sends_a_snapshot_until_its_follower_is_removed()
    {
        _leader.Applies();
        _verify.RepairsBea();
        _verify.Requests.Beat();
        _sam.Machine.HearsAll();
        _leader.CommitsProposals();
        _leader.TakesSnapshot(Snapshot(2, 5));
        _verify.Requests.Beat();
        _sam.Streams.Hears<SendSnapshot>();

        _leader.Followers.Drop(_leader.ProgressOf(Bea));
        _verify.Requests.Beat();

        Assert.Matches("it was removed", _sam.Cora.Hears<ReplicasVerified>().Problem);
        _sam.Streams.Hears<StopSending>();
    }

    [Fact]
    public void An_operators_repair_replaces_an_automatic_one()
    {
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted, Need = RepairNeed.Lost });
        _verify.Requests.Beat();
        Assert.NotNull(_verify.Requests.Stream);

        _verify.Asks(repair: Ann);
        _verify.Requests.Beat();

        Assert.Null(_verify.Requests.Stream);
    }

    [Fact]
    public void A_failed_snapshot_ends_an_automatic_repair()
    {
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted, Need = RepairNeed.Lost });
        _verify.Requests.Beat();

        _verify.Requests.OnSnapshotFailed("the disk is full");

        Assert.Null(_verify.Requests.Stream);
    }
}
