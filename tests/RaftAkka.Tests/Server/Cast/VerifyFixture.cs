using RaftAkka.Digests;
using RaftAkka.Server.Healing;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>A leader's comparisons and repairs, and an operator who asks for them.</summary>
internal sealed class VerifyFixture
{
    private readonly ServerFixture _sam;
    private readonly LeaderFixture _leader;

    public VerifyFixture(ServerFixture sam, LeaderFixture leader)
    {
        (_sam, _leader) = (sam, leader);
        var (server, followers, own) = (sam.Server, leader.Followers, leader.Keeper.Replica);
        var automatic = new AutomaticRepairs(server, sam.Members, followers, own, leader.RepairOf);
        var digests = new DigestLog(server, leader.Proposals, leader.Applier);
        Comparisons = new ReplicaComparisons(server, sam.Members, followers, own, leader.Installs, digests);
        Requests = new VerifyRequests(server, followers, own, Comparisons, automatic, leader.RepairOf);
        leader.Hears(Ann);
        leader.Hears(Bea);
    }

    public ReplicaComparisons Comparisons { get; }

    public VerifyRequests Requests { get; }

    public void Asks(ServerId? repair, bool force = false) => Requests.OnRequest(
        new VerifyReplicas(ServerStory.Cluster, ServerStory.Group, repair, force), _sam.Cora);

    public void RepairsBea()
    {
        Asks(repair: Bea);
        Compares(ann: "a", bea: "b");
        _leader.Hears(Bea, report => report with { Replica = ReplicaState.Outvoted });
        Requests.Beat();
        Assert.NotNull(Requests.Stream);
    }

    public void Passes(int milliseconds)
    {
        _sam.Pass(milliseconds);
        foreach (var peer in _sam.Members.Others) _leader.Hears(peer);
    }

    /// <param name="ann">The hash of Ann's state.</param>
    /// <param name="bea">The hash of Bea's state; null if she lags.</param>
    public void Compares(string ann, string? bea) => Compares(
        new Digest { Hash = "a" }, new Digest { Hash = ann },
        bea is null ? Digest.NotNow("it lags") : new Digest { Hash = bea });

    public void Compares(Digest own, params Digest[] ofOthers)
    {
        Comparisons.Beat();
        var ask = Assert.Single(_sam.SentTo(Ann).OfType<AskDigest>());
        _leader.Keeper.Replica.OnComputed(new DigestComputed(ask, own));
        foreach (var (peer, digest) in _sam.Members.Others.Zip(ofOthers))
            Comparisons.OnReply(new DigestReply(_leader.HeaderOf(peer), ask.Round, digest));
        Comparisons.Beat();
    }
}
