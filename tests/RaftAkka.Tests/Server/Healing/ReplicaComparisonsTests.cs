using RaftAkka.Digests;
using RaftAkka.Server.Healing;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>A leader compares the servers' states. Sam's state has the hash "a".</summary>
public sealed class ReplicaComparisonsTests
{
    private readonly ServerFixture _sam = new(log: [5], commit: 1);
    private readonly LeaderFixture _leader;
    private readonly VerifyFixture _verify;

    public ReplicaComparisonsTests()
    {
        _leader = new LeaderFixture(_sam);
        _verify = new VerifyFixture(_sam, _leader);
    }

    [Fact]
    public void A_comparison_is_answered_with_a_verdict_on_each_server()
    {
        _verify.Asks(repair: null);

        _verify.Compares(ann: "a", bea: "b");

        var answer = _sam.Cora.Hears<ReplicasVerified>();
        Assert.Equal(
            [ReplicaState.Equal, ReplicaState.Outvoted, ReplicaState.Equal],
            answer.Comparison.Servers.Select(server => server.State));
        Assert.Empty(answer.Problem);
    }

    [Fact]
    public void A_new_leader_compares_only_after_its_first_commit()
    {
        var sam = new ServerFixture(log: [4], commit: 1);
        var leader = new LeaderFixture(sam);
        var comparisons = new ReplicaComparisons(
            sam.Server, sam.Members, leader.Followers, leader.Keeper.Replica, leader.Installs,
            new DigestLog(sam.Server, leader.Proposals, leader.Applier));
        leader.Hears(Ann);

        comparisons.Request(this, _ => { });
        comparisons.Beat();

        Assert.Empty(sam.SentTo(Ann));
    }

    [Fact]
    public void A_request_during_a_comparison_is_answered_by_the_next()
    {
        _verify.Asks(repair: null);
        _verify.Compares(ann: "a", bea: "a");
        _sam.Cora.HearsAll();
        _verify.Comparisons.Request(this, _ => { });
        _verify.Comparisons.Beat();

        _verify.Asks(repair: null);
        _verify.Compares(ann: "a", bea: "a");
        _sam.Cora.HearsNothing();

        _verify.Compares(ann: "a", bea: "a");
        _sam.Cora.Hears<ReplicasVerified>();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_an_incomplete_comparison_is_repeated_before_the_interval_ends(bool isComplete)
    {
        _verify.Asks(repair: null);
        _verify.Compares(ann: "a", bea: "a");
        _verify.Passes(30_000);
        _verify.Compares(ann: "a", bea: isComplete ? "a" : null);

        _verify.Passes(1000);
        _verify.Comparisons.Beat();

        Assert.Equal(!isComplete, _sam.SentTo(Ann).OfType<AskDigest>().Any());
    }

    [Fact]
    public void A_follower_that_is_removed_during_a_comparison_does_not_hold_it_up()
    {
        _leader.Followers.Drop(_leader.ProgressOf(Bea));
        _verify.Asks(repair: null);

        _verify.Compares(ann: "a", bea: null);

        Assert.Equal(3, _sam.Cora.Hears<ReplicasVerified>().Comparison.Servers.Count);
    }

    [Theory, InlineData(4, 0), InlineData(5, -1)]
    public void A_digest_of_another_term_or_round_outvotes_nobody(int term, int rounds)
    {
        _verify.Asks(repair: null);
        _verify.Comparisons.Beat();
        var ask = Assert.Single(_sam.SentTo(Ann).OfType<AskDigest>());
        _leader.Keeper.Replica.OnComputed(new DigestComputed(ask, new Digest { Hash = "a" }));

        foreach (var peer in _sam.Members.Others)
            _verify.Comparisons.OnReply(new DigestReply(
                _leader.HeaderOf(peer) with { Term = new Term(term) }, ask.Round + rounds,
                new() { Hash = "b" }));
        _verify.Comparisons.Beat();

        Assert.False(_leader.Keeper.Replica.IsOutvoted);
        _sam.Cora.HearsNothing();
    }

    [Fact]
    public void An_outvoted_leader_stops_sending_its_snapshot()
    {
        _leader.ProgressOf(Bea).StartInstalling(Snapshot(1, 5), _sam.MonotonicClock);
        _verify.Asks(repair: null);
        _verify.Compares(ann: "a", bea: "a");
        _sam.Streams.HearsNothing();

        _verify.Asks(repair: null);
        _verify.Compares(ann: "b", bea: "b");

        Assert.Equal([new StopSending(Bea)], _sam.Streams.HearsAll());
    }

    [Fact]
    public void A_repeated_request_is_answered_once()
    {
        _verify.Asks(repair: null);
        _verify.Asks(repair: null);
        _verify.Compares(ann: "a", bea: "a");

        _verify.Comparisons.Beat();

        Assert.Single(_sam.Cora.HearsAll());
        Assert.Empty(_sam.SentTo(Ann).OfType<AskDigest>());
    }

    [Fact]
    public void An_incomplete_comparison_is_tried_three_times_and_judges_nobody_who_lags()
    {
        _verify.Asks(repair: null);
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            _sam.Cora.HearsNothing();
            _verify.Compares(ann: "a", bea: null);
            _verify.Comparisons.Beat();
            Assert.Empty(_sam.SentTo(Ann).OfType<AskDigest>());
            _verify.Passes(500);
        }

        _sam.Cora.Hears<ReplicasVerified>();
        Assert.Empty(_sam.SentTo(Bea).OfType<DigestVerdict>());
    }

    [Fact]
    public void A_follower_that_awaits_its_repair_stays_outvoted_and_is_logged_once()
    {
        _verify.RepairsBea();
        _verify.Asks(repair: null);

        _verify.Compares(ann: "a", bea: "");

        var bea = _sam.Cora.Hears<ReplicasVerified>().Comparison.Servers.Single(one => one.Server == Bea);
        Assert.Equal(ReplicaState.Outvoted, bea.State);
        Assert.Single(_sam.Lines.With("bea"));
    }
}
