using RaftAkka.Digests;
using RaftAkka.Server.Healing;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>An operator's requests to compare and to repair. Sam's state has the hash "a".</summary>
public sealed class VerifyRequestsTests
{
    private readonly ServerFixture _sam = new(log: [5], commit: 1);
    private readonly LeaderFixture _leader;
    private readonly ReplicaComparisons _comparisons;
    private readonly VerifyRequests _requests;

    public VerifyRequestsTests()
    {
        _leader = new LeaderFixture(_sam);
        var (server, followers, own) = (_sam.Server, _leader.Followers, _leader.Keeper.Replica);
        var automatic = new AutomaticRepairs(server, _sam.Members, followers, own, _leader.RepairOf);
        var digests = new DigestLog(server, _leader.Proposals, _leader.Applier);
        _comparisons = new ReplicaComparisons(
            server, _sam.Members, followers, own, _leader.Installs, digests);
        _requests = new VerifyRequests(server, followers, own, _comparisons, automatic, _leader.RepairOf);
        _leader.Hears(Ann);
        _leader.Hears(Bea);
    }

    [Fact]
    public void A_comparison_is_answered_with_a_verdict_on_each_server()
    {
        Asks(repair: null);

        Compares(ann: "a", bea: "b");

        var answer = _sam.Cora.Hears<ReplicasVerified>();
        Assert.Equal(
            [ReplicaState.Equal, ReplicaState.Outvoted, ReplicaState.Equal],
            answer.Comparison.Servers.Select(server => server.State));
        Assert.Empty(answer.Problem);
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
        Asks(repair: new ServerId(target));

        Compares(ann, bea);

        Assert.Matches(problem, _sam.Cora.Hears<ReplicasVerified>().Problem);
    }

    [Theory]
    [InlineData("a", "^$"), InlineData("b", "differs again at index 1")]
    public void A_repair_replaces_the_state_and_compares_again(string hashAfter, string problem)
    {
        RepairsBea();
        _leader.Hears(Bea, report => report with { Applied = At(2) });
        _requests.Beat();
        _requests.Beat();
        _sam.Cora.HearsNothing();
        Assert.Null(_requests.Stream);
        Assert.Single(_sam.SentTo(Bea).OfType<DigestVerdict>());

        Compares(ann: "a", bea: hashAfter);

        Assert.Matches(problem, _sam.Cora.Hears<ReplicasVerified>().Problem);
    }

    [Fact]
    public void A_forced_repair_overrules_a_follower_that_no_majority_outvotes()
    {
        Asks(repair: Bea, force: true);
        Compares(ann: "b", bea: "c");

        _requests.Beat();

        Assert.Equal(ReplicaState.Outvoted, Assert.IsType<DigestVerdict>(_sam.SentTo(Bea)[^1]).State);
    }

    [Fact]
    public void A_failed_snapshot_ends_the_repair()
    {
        RepairsBea();

        _requests.OnSnapshotFailed("the disk is full");

        Assert.Matches("take a snapshot: the disk is full", _sam.Cora.Hears<ReplicasVerified>().Problem);
        Assert.Null(_requests.Stream);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_repair_of_a_silent_follower_continues_only_while_its_client_waits(bool waits)
    {
        RepairsBea();
        _sam.Pass(10_000);
        if (waits) Asks(repair: Bea);

        _requests.Beat();

        Assert.Equal(waits, _requests.Stream is not null);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_outvoted_leader_never_spreads_its_state(bool hasBegun)
    {
        if (hasBegun) RepairsBea();
        _leader.GetsVerdict(ReplicaState.Outvoted);
        _sam.SentTo(Ann);

        Asks(repair: Bea, force: true);
        _comparisons.Beat();
        _requests.Beat();

        Assert.Null(_requests.Stream);
        Assert.Empty(_sam.SentTo(Ann));
    }

    [Fact]
    public void A_leader_that_the_first_comparison_outvotes_leaves_the_answer_to_the_next()
    {
        Asks(repair: Bea, force: true);

        Compares(ann: "b", bea: "b");

        _sam.Cora.HearsNothing();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_repair_needs_force_if_the_leaders_state_or_the_followers_is_in_dispute(bool isLeaders)
    {
        if (isLeaders) _leader.GetsVerdict(ReplicaState.Differs);
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(1, 5, Members("ann bea cid sam tim"))));
        _leader.Followers.Update(_sam.Members, At(1), _sam.MonotonicClock);
        Passes(0);
        Asks(repair: Bea);

        // Without a majority, a digest is only compared with those of its format.
        Digest Of(string format, string hash) => new() { Format = format, Hash = hash };
        if (isLeaders) Compares(Of("1", "a"), Of("2", "b"), Of("2", "c"), Of("2", "b"), Of("2", "b"));
        else Compares(Of("1", "a"), Of("1", "a"), Of("2", "b"), Of("2", "c"), Of("3", "d"));

        Assert.Matches("do not prove which state is right", _sam.Cora.Hears<ReplicasVerified>().Problem);
    }

    [Fact]
    public void A_repair_that_nobody_awaits_continues_while_its_follower_answers()
    {
        RepairsBea();
        _sam.Pass(9999);

        _requests.Beat();

        Assert.NotNull(_requests.Stream);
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
        Asks(repair: null);
        Compares(ann: "a", bea: "a");
        _sam.Cora.HearsAll();
        _comparisons.Request(this, _ => { });
        _comparisons.Beat();

        Asks(repair: null);
        Compares(ann: "a", bea: "a");
        _sam.Cora.HearsNothing();

        Compares(ann: "a", bea: "a");
        _sam.Cora.Hears<ReplicasVerified>();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_an_incomplete_comparison_is_repeated_before_the_interval_ends(bool isComplete)
    {
        Asks(repair: null);
        Compares(ann: "a", bea: "a");
        Passes(30_000);
        Compares(ann: "a", bea: isComplete ? "a" : null);

        Passes(1000);
        _comparisons.Beat();

        Assert.Equal(!isComplete, _sam.SentTo(Ann).OfType<AskDigest>().Any());
    }

    [Fact]
    public void A_follower_that_is_removed_during_a_comparison_does_not_hold_it_up()
    {
        _leader.Followers.Drop(_leader.ProgressOf(Bea));
        Asks(repair: null);

        Compares(ann: "a", bea: null);

        Assert.Equal(3, _sam.Cora.Hears<ReplicasVerified>().Comparison.Servers.Count);
    }

    [Fact]
    public void A_second_client_waits_until_the_first_has_given_up()
    {
        var clem = new RecordingActor("clem");
        var request = new VerifyReplicas(ServerStory.Cluster, ServerStory.Group, Ann, false);
        RepairsBea();
        _sam.Pass(1999);
        _requests.OnRequest(request, clem);
        Assert.NotNull(_requests.Stream);

        _sam.Pass(1);
        _requests.OnRequest(request, clem);

        Assert.Null(_requests.Stream);
    }

    [Fact]
    public void A_replaced_request_does_not_end_its_successor()
    {
        Asks(repair: Ann);
        Asks(repair: Bea);

        Compares(ann: "a", bea: "b");

        _sam.Cora.HearsNothing();
    }

    [Fact]
    public void A_follower_that_has_restarted_since_the_comparison_is_not_overruled()
    {
        Asks(repair: Bea, force: true);
        Compares(ann: "b", bea: "c");
        _sam.SentTo(Bea);
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Restored });

        _requests.Beat();
        _leader.Hears(Bea);
        _requests.Beat();

        Assert.Empty(_sam.SentTo(Bea));
    }

    [Fact]
    public void A_repair_sends_a_snapshot_until_its_follower_is_removed()
    {
        _leader.Applies();
        RepairsBea();
        _requests.Beat();
        _sam.Machine.HearsAll();
        _leader.CommitsProposals();
        _leader.TakesSnapshot(Snapshot(2, 5));
        _requests.Beat();
        _sam.Streams.Hears<SendSnapshot>();

        _leader.Followers.Drop(_leader.ProgressOf(Bea));
        _requests.Beat();

        Assert.Matches("it was removed", _sam.Cora.Hears<ReplicasVerified>().Problem);
        _sam.Streams.Hears<StopSending>();
    }

    [Fact]
    public void An_operators_repair_replaces_an_automatic_one()
    {
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted, Need = RepairNeed.Lost });
        _requests.Beat();
        Assert.NotNull(_requests.Stream);

        Asks(repair: Ann);
        _requests.Beat();

        Assert.Null(_requests.Stream);
    }

    [Fact]
    public void A_failed_snapshot_ends_an_automatic_repair()
    {
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted, Need = RepairNeed.Lost });
        _requests.Beat();

        _requests.OnSnapshotFailed("the disk is full");

        Assert.Null(_requests.Stream);
    }

    [Theory, InlineData(4, 0), InlineData(5, -1)]
    public void A_digest_of_another_term_or_round_outvotes_nobody(int term, int rounds)
    {
        Asks(repair: null);
        _comparisons.Beat();
        var ask = Assert.Single(_sam.SentTo(Ann).OfType<AskDigest>());
        _leader.Keeper.Replica.OnComputed(new DigestComputed(ask, new Digest { Hash = "a" }));

        foreach (var peer in _sam.Members.Others)
            _comparisons.OnReply(new DigestReply(
                _leader.HeaderOf(peer) with { Term = new Term(term) }, ask.Round + rounds,
                new() { Hash = "b" }));
        _comparisons.Beat();

        Assert.False(_leader.Keeper.Replica.IsOutvoted);
        _sam.Cora.HearsNothing();
    }

    [Fact]
    public void An_outvoted_leader_stops_sending_its_snapshot()
    {
        _leader.ProgressOf(Bea).StartInstalling(Snapshot(1, 5), _sam.MonotonicClock);
        Asks(repair: null);
        Compares(ann: "a", bea: "a");
        _sam.Streams.HearsNothing();

        Asks(repair: null);
        Compares(ann: "b", bea: "b");

        Assert.Equal([new StopSending(Bea)], _sam.Streams.HearsAll());
    }

    [Fact]
    public void A_repeated_request_is_answered_once()
    {
        Asks(repair: null);
        Asks(repair: null);
        Compares(ann: "a", bea: "a");

        _comparisons.Beat();

        Assert.Single(_sam.Cora.HearsAll());
        Assert.Empty(_sam.SentTo(Ann).OfType<AskDigest>());
    }

    [Fact]
    public void An_incomplete_comparison_is_tried_three_times_and_judges_nobody_who_lags()
    {
        Asks(repair: null);
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            _sam.Cora.HearsNothing();
            Compares(ann: "a", bea: null);
            _comparisons.Beat();
            Assert.Empty(_sam.SentTo(Ann).OfType<AskDigest>());
            Passes(500);
        }

        _sam.Cora.Hears<ReplicasVerified>();
        Assert.Empty(_sam.SentTo(Bea).OfType<DigestVerdict>());
    }

    [Fact]
    public void A_follower_that_awaits_its_repair_stays_outvoted_and_is_logged_once()
    {
        RepairsBea();
        Asks(repair: null);

        Compares(ann: "a", bea: "");

        var bea = _sam.Cora.Hears<ReplicasVerified>().Comparison.Servers.Single(one => one.Server == Bea);
        Assert.Equal(ReplicaState.Outvoted, bea.State);
        Assert.Single(_sam.Lines.With("bea"));
    }

    private void Asks(ServerId? repair, bool force = false) => _requests.OnRequest(
        new VerifyReplicas(ServerStory.Cluster, ServerStory.Group, repair, force), _sam.Cora);

    private void RepairsBea()
    {
        Asks(repair: Bea);
        Compares(ann: "a", bea: "b");
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted });
        _requests.Beat();
        Assert.NotNull(_requests.Stream);
    }

    private void Passes(int milliseconds)
    {
        _sam.Pass(milliseconds);
        foreach (var peer in _sam.Members.Others) _leader.Hears(peer);
    }

    /// <param name="ann">The hash of Ann's state.</param>
    /// <param name="bea">The hash of Bea's state; null if she lags.</param>
    private void Compares(string ann, string? bea) => Compares(
        new Digest { Hash = "a" }, new Digest { Hash = ann },
        bea is null ? Digest.NotNow("it lags") : new Digest { Hash = bea });

    private void Compares(Digest own, params Digest[] ofOthers)
    {
        _comparisons.Beat();
        var ask = Assert.Single(_sam.SentTo(Ann).OfType<AskDigest>());
        _leader.Keeper.Replica.OnComputed(new DigestComputed(ask, own));
        foreach (var (peer, digest) in _sam.Members.Others.Zip(ofOthers))
            _comparisons.OnReply(new DigestReply(_leader.HeaderOf(peer), ask.Round, digest));
        _comparisons.Beat();
    }
}
