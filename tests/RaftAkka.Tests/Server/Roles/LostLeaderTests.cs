using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>A server that may not campaign, and does not hear its leader any more.</summary>
public sealed class LostLeaderTests : ServerStory
{
    [Theory]
    [InlineData("ann bea sam~")]
    [InlineData("ann bea sam+")]
    public void A_server_that_does_not_vote_refuses_its_reads_and_names_no_leader(string members)
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, Members(members))));
        Disk.CatchesUp();
        Ann.Beats(5, Id(2, 5), commit: 2);
        ForgetAllThatWasSaid();
        Cora.Reads(1);
        Cora.Reads(2);

        Wait(1000);

        Assert.Equal([(1L, RefusalReason.NotLeader), (2L, RefusalReason.NotLeader)], Refusals());
        Assert.Null(Status().View.Leader);
        Cora.Reads(3);
        Assert.Equal([(3L, RefusalReason.NotLeader)], Refusals());

        // It follows again as soon as it hears of a leader.
        Ann.Beats(5, Id(2, 5), commit: 2);
        Assert.Equal(Ann.Id, Status().View.Leader);
    }

    [Fact]
    public void A_server_with_a_full_disk_refuses_its_reads_and_names_no_leader()
    {
        FollowsAnn(term: 5, log: [5]);
        Cora.Reads(1);
        Disk.Says(new RaftAkka.Log.LogOutOfSpace("0 bytes are left"));

        // A new read does not wait here, because another server can answer it.
        Cora.Reads(2);
        Assert.Equal([(2L, RefusalReason.Busy)], Refusals());

        Wait(1000);

        Assert.Equal([(1L, RefusalReason.NotLeader)], Refusals());
    }

    [Fact]
    public void A_removed_replica_refuses_its_reads_and_names_no_leader()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(5, Id(1, 5), LogSlice.Of(OfMembers(2, 5, Members("ann bea sam~"))));
        Disk.CatchesUp();
        ForgetAllThatWasSaid();
        Cora.Reads(1);

        Ann.Says(new RemovalNotice(new MessageHeader(Cluster, Group, Ann.Id, new Term(5))));

        Assert.Equal([(1L, RefusalReason.NotLeader)], Refusals());
        Assert.Null(Status().View.Leader);
        Assert.Contains("ann", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_with_a_refused_disk_refuses_its_reads_and_names_no_leader()
    {
        FollowsAnn(term: 5, log: [5]);
        Cora.Reads(1);

        Ann.Refuses(5, DiskId.Unknown);

        Assert.Equal([(1L, RefusalReason.NotLeader)], Refusals());
        Assert.Null(Status().View.Leader);
        Assert.Contains("another disk", Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    private List<(long, RefusalReason)> Refusals() =>
        [.. Cora.HearsAll().OfType<ProposalRefused>().Select(Refusal)];
}
