using RaftAkka.Server.Membership;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>A server is its id together with its disk.</summary>
public sealed class DiskIdentityTests
{
    private static readonly DiskId Known = new(11);

    private readonly ServerFixture _sam = new(log: [5, 5], commit: 1);
    private readonly DiskIdentity _identity;

    public DiskIdentityTests()
    {
        _identity = new DiskIdentity(_sam.Server, _sam.Members);
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(2, 5, Members("ann bea sam").WithDisk(ServerFixture.Ann, Known))));
    }

    [Fact]
    public void A_vote_counts_only_from_the_disk_in_the_configuration()
    {
        Assert.True(_identity.IsTrusted(From(Known)));
        Assert.False(_identity.IsTrusted(From(new DiskId(12))));
        Assert.False(_identity.IsTrusted(From(DiskId.Unknown)));
    }

    [Fact]
    public void A_server_with_a_refused_disk_does_not_vote_and_logs_the_reason()
    {
        Assert.True(_identity.IsVoter);
        Assert.Equal("", _identity.FactsForClients);

        Assert.False(_identity.OnRefused(new RemovalNotice(From(Known)), _sam.Cora.Path.Address));
        Assert.True(_identity.IsVoter);   // Ann alone may be wrong.
        Assert.True(_identity.OnRefused(
            new RemovalNotice(From(DiskId.Unknown) with { Sender = ServerFixture.Bea }), _sam.Cora.Path.Address));

        Assert.False(_identity.IsVoter);
        Assert.Equal(CampaignRight.None, _identity.CampaignRight);
        Assert.StartsWith("sam is no longer part of the cluster: ", _identity.FactsForClients, StringComparison.Ordinal);
    }

    [Fact]
    public void One_notice_does_not_remove_a_voter_that_has_a_majority_with_the_other_members()
    {
        var (ann, bea) = (ServerFixture.Ann, ServerFixture.Bea);
        var view = new ClusterView(new Term(5), ann, [new(ann, "ann:4053"), new(bea, "bea:4053")]);

        Assert.False(_identity.OnRefused(new RemovalNotice(From(Known)) { View = view }, _sam.Cora.Path.Address));
        Assert.True(_identity.IsVoter);
    }

    [Fact]
    public void A_refusal_of_another_disk_has_no_effect()
    {
        Assert.False(_identity.OnRefused(new DiskRefused(From(Known), new DiskId(99)), _sam.Cora.Path.Address));
        Assert.True(_identity.IsVoter);
    }

    private static MessageHeader From(DiskId disk) =>
        new(ServerStory.Cluster, ServerStory.Group, ServerFixture.Ann, new Term(5)) { Disk = disk };
}
