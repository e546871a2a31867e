using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>A leader counts a follower that asks for a read index, but only for that request.</summary>
public sealed class AskingFollowerTests : ServerStory
{
    [Fact]
    public void Among_three_servers_the_reply_is_the_only_message()
    {
        LeadsInHarmony(term: 5);
        Ann.AsksForReadIndex(term: 5, id: 300);
        Ann.HearsAll();

        Ann.AsksForReadIndex(term: 5, id: 301);

        var reply = Assert.IsType<ReadIndexReply>(Assert.Single(Ann.HearsAll()));
        Assert.Equal((new ReadId(301), At(1)), (reply.Id, reply.Index));
        Bea.HearsNothing();
    }

    [Fact]
    public void A_follower_gets_the_commit_index_before_it_has_acknowledged_the_entry()
    {
        LeadsInHarmony(term: 5);
        CommitsBatches(1, with: Bea);
        ForgetAllThatWasSaid();

        Ann.AsksForReadIndex(term: 5, id: 300);

        var announcement = Ann.Hears<AppendEntries>();
        Assert.Equal((Id(2, 5), At(2)), (announcement.Previous, announcement.LeaderCommit));
        Assert.True(announcement.IsAnnouncement);
        Assert.Equal(At(2), Ann.Hears<ReadIndexReply>().Index);
    }

    // The request may have been on its way since before these reads began.
    [Fact]
    public void A_request_confirms_no_read_of_the_leader()
    {
        LeadsInHarmony(term: 5);
        Machine.HearsAll();
        Cora.Reads(batch: 1);
        Clem.Says(ConfirmLeadership.Instance);

        Ann.AsksForReadIndex(term: 5, id: 300);

        Assert.Single(RepliesTo(Ann));
        Machine.HearsNothing();
        Clem.HearsNothing();
    }

    [Fact]
    public void A_request_grants_no_lease()
    {
        Settings = Settings with { Reads = RaftAkka.Settings.ReadMode.Lease };
        LeadsInHarmony(term: 5);
        Ann.AsksForReadIndex(term: 5, id: 300);
        Assert.Single(RepliesTo(Ann));

        Cora.Reads(batch: 1);

        Machine.HearsNothing();
        Ann.Accepts(term: 5, matched: 1, round: (int)Ann.Hears<AppendEntries>().Round.Value);
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void Among_five_servers_two_requests_do_not_confirm_each_other()
    {
        LeadsInHarmony(term: 5, servers: 5);

        AllAtOnce(() =>
        {
            Ann.AsksForReadIndex(term: 5, id: 300);
            Bea.AsksForReadIndex(term: 5, id: 400);
        });
        Assert.Empty(RepliesTo(Ann).Concat(RepliesTo(Bea)));

        Cid.Accepts(term: 5, matched: 1, round: 1);
        Tim.Accepts(term: 5, matched: 1, round: 1);
        Assert.Equal(2, RepliesTo(Ann).Concat(RepliesTo(Bea)).Count());
    }

    [Fact]
    public void A_new_leader_replies_only_after_its_first_commit()
    {
        Leads(term: 5, log: [4]);

        Ann.AsksForReadIndex(term: 5, id: 300);
        Assert.Empty(RepliesTo(Ann));

        Bea.Accepts(term: 5, matched: 2);
        Bea.Accepts(term: 5, matched: 2, round: 1);
        Assert.Equal(At(2), Assert.Single(RepliesTo(Ann)).Index);
    }

    [Fact]
    public void A_request_of_a_later_term_deposes_the_leader()
    {
        LeadsInHarmony(term: 5);

        Ann.AsksForReadIndex(term: 6, id: 300);

        Ann.Hears<ReadIndexRefused>();
        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void A_request_from_a_disk_that_the_configuration_lacks_needs_a_round()
    {
        LeadsInHarmony(term: 5, log: [4]);
        Ann.Disk = new DiskId(99);

        Ann.AsksForReadIndex(term: 5, id: 300);
        Assert.Empty(RepliesTo(Ann));

        Bea.Accepts(term: 5, matched: 2, round: 1);
        Assert.Single(RepliesTo(Ann));
    }

    private static List<ReadIndexReply> RepliesTo(Peer peer) => [.. peer.HearsAll().OfType<ReadIndexReply>()];
}
