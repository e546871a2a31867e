using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>What a leader and a witness tell a client that confirms its reads itself.</summary>
public sealed class WitnessedReadTests : ServerStory
{
    private static readonly ValidatedQueries Witnessed =
        new(new SendQueries(1, new byte[50]) { HasWitnesses = true });

    [Fact]
    public void The_leader_answers_without_a_round_and_names_its_term_voters_and_disks()
    {
        LeadsInHarmony(term: 5);
        Clem.Says(new ChangeMembership(Cluster, Group, 1, [new MemberChange.SetPriority(Sam, 1)]));
        Ann.Disk = new DiskId(21);
        Ann.Accepts(term: 5, matched: 1);   // The leader records the disk.
        ForgetAllThatWasSaid();

        var (index, quorum) = Reads();

        Assert.Equal((At(1), Sam, new Term(5)), (index, quorum!.Leader, quorum.Term));
        Assert.Equal([Ann.Id, Bea.Id, Sam], quorum.Voters.Select(voter => voter.Server));
        Assert.True(quorum.Contains(Ann.Id, Ann.Disk));
        Assert.Empty(quorum.Outgoing);
        Assert.All(Peers, peer => peer.HearsNothing());
    }

    [Fact]
    public void During_a_change_the_leader_names_the_old_and_the_new_voters()
    {
        LeadsInHarmony(term: 5);
        Reads();
        Clem.Says(new ChangeMembership(Cluster, Group, 1, [new MemberChange.Remove(Bea.Id)]));

        var quorum = Reads().Quorum!;

        Assert.Equal([Ann.Id, Sam], quorum.Voters.Select(voter => voter.Server));
        Assert.Equal([Ann.Id, Bea.Id, Sam], quorum.Outgoing.Select(voter => voter.Server));
    }

    [Fact]
    public void A_new_leader_waits_for_its_first_commit_and_runs_a_round()
    {
        Leads(term: 5, log: [4]);

        Cora.Says(Witnessed);
        Machine.HearsNothing();

        Bea.Accepts(term: 5, matched: 2);
        Bea.Accepts(term: 5, matched: 2, round: 1);
        var answer = Assert.Single(Machine.HearsAll().OfType<AnswerQueries>());
        Assert.Equal((At(2), null), (answer.At, answer.Reads[0].Quorum));
    }

    [Fact]
    public void A_witness_tells_the_term_of_a_vote_that_is_not_even_durable()
    {
        Follows(term: 4);
        Ann.AsksForVote(term: 5, last: EntryId.Zero);

        var reply = Witnesses();

        Assert.Equal((9, Sam, new Term(5)), (reply.Batch, reply.Server, reply.Term));
    }

    [Fact]
    public void A_server_that_has_not_recovered_its_log_tells_no_term()
    {
        Starts();

        Assert.Equal(new TermReply(9, Sam, Term.Zero, DiskId.Unknown), Witnesses());
    }

    [Fact]
    public void A_leader_tells_no_term()
    {
        LeadsInHarmony(term: 5);

        Assert.Equal(Term.Zero, Witnesses().Term);
    }

    [Fact]
    public void A_removed_server_tells_no_term()
    {
        Follows(term: 5, log: [4]);
        Assert.Equal(new Term(5), Witnesses().Term);

        foreach (var peer in Peers) peer.Says(new RemovalNotice(new(Cluster, Group, peer.Id, new Term(5))));

        Assert.Equal(Term.Zero, Witnesses().Term);
    }

    private TermReply Witnesses()
    {
        Cora.Says(new ClientAsksTerm(9));
        return Cora.Hears<TermTold>().Reply;
    }

    private (LogIndex Index, ReadQuorum? Quorum) Reads()
    {
        Machine.HearsAll();
        Cora.Says(Witnessed);
        var answer = Machine.Hears<AnswerQueries>();
        return (answer.At, Assert.Single(answer.Reads).Quorum);
    }
}
