using RaftAkka.Digests;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Leadership;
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
        var automatic = new AutomaticRepairs(server, _sam.Members, followers, own, StreamTo);
        var digests = new DigestLog(server, _leader.Proposals, _leader.Applier);
        _comparisons = new ReplicaComparisons(
            server, _sam.Members, followers, own, _leader.Installs, digests);
        _requests = new VerifyRequests(server, followers, own, _comparisons, automatic, StreamTo);
        _leader.Hears(Ann);
        _leader.Hears(Bea);
    }

    [Fact]
    public void A_comparison_is_answered_with_a_verdict_on_each_server()
    {
        Asks(repair: null);

        Compares(ann: "a", bea: "b");

        Assert.Equal(
            [ReplicaState.Equal, ReplicaState.Outvoted, ReplicaState.Equal],
            _sam.Cora.Hears<ReplicasVerified>().Comparison.Servers.Select(server => server.State));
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
        _sam.Cora.HearsNothing();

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

    private RepairStream StreamTo(PeerProgress to) => new(
        _sam.Server, _leader.Applier, _leader.Keeper, _leader.Proposals, to, _leader.Installs.OfferTo(to));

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

    private void Compares(string ann, string bea)
    {
        _comparisons.Beat();
        var ask = Assert.Single(_sam.SentTo(Ann).OfType<AskDigest>());
        _leader.Keeper.Replica.OnComputed(new DigestComputed(ask, new Digest { Hash = "a" }));
        _comparisons.OnReply(new DigestReply(_leader.HeaderOf(Ann), ask.Round, new Digest { Hash = ann }));
        _comparisons.OnReply(new DigestReply(_leader.HeaderOf(Bea), ask.Round, new Digest { Hash = bea }));
        _comparisons.Beat();
    }
}
