using RaftAkka.Machine;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>Which followers a leader asks to confirm its reads.</summary>
public sealed class FastestMajorityTests : ServerStory
{
    [Fact]
    public void The_second_round_goes_only_to_the_follower_that_answered_first()
    {
        BeaWinsTheFirstRound();

        Cora.Reads(batch: 2);

        Assert.Equal([Bea.Id], Asked(round: 2));
        Machine.HearsNothing();
        Bea.Accepts(term: 5, matched: 1, round: 2);
        Assert.Equal(2, AnsweredBatch());
    }

    [Fact]
    public void In_a_cluster_of_five_it_goes_to_two()
    {
        LeadsInHarmony(term: 5, servers: 5);
        Cora.Reads(batch: 1);
        foreach (var peer in (Peer[])[Tim, Tim, Ann, Cid]) peer.Accepts(term: 5, matched: 1, round: 1);
        ForgetAllThatWasSaid();

        Cora.Reads(batch: 2);

        Assert.Equal([Ann.Id, Tim.Id], Asked(round: 2));
    }

    [Fact]
    public void If_that_follower_is_silent_the_next_heartbeat_asks_all()
    {
        BeaWinsTheFirstRound();
        Wait(30);
        Cora.Reads(batch: 2);
        ForgetAllThatWasSaid();

        Wait(20);

        Assert.Equal([Ann.Id, Bea.Id], Asked(round: 3));
        Ann.Accepts(term: 5, matched: 1, round: 3);
        Assert.Equal(2, AnsweredBatch());
    }

    [Fact]
    public void After_a_heartbeat_another_follower_can_win()
    {
        BeaWinsTheFirstRound();
        Wait(50);
        Bea.Accepts(term: 5, matched: 1, round: 1);
        ForgetAllThatWasSaid();

        Cora.Reads(batch: 2);
        Assert.Equal([Ann.Id, Bea.Id], Asked(round: 2));
        Bea.Accepts(term: 5, matched: 1, round: 1);   // Late, and so no answer to this round.
        Ann.Accepts(term: 5, matched: 1, round: 2);
        Cora.Reads(batch: 3);

        Assert.Equal([Ann.Id], Asked(round: 3));
    }

    [Fact]
    public void A_slower_follower_gets_the_commit_index_for_its_own_reads()
    {
        BeaWinsTheFirstRound();
        Cora.Proposes(batch: 2, "a");
        Disk.CatchesUp();
        Bea.Accepts(term: 5, matched: 2, round: 1);
        ForgetAllThatWasSaid();

        Ann.AsksForReadIndex(term: 4, id: 300);   // A request of an earlier term needs a round.
        Bea.Accepts(term: 5, matched: 2, round: 2);

        Assert.Equal(At(2), Ann.Hears<AppendEntries>().LeaderCommit);
        Assert.Equal(At(2), Ann.Hears<ReadIndexReply>().Index);
    }

    private void BeaWinsTheFirstRound()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Assert.Equal([Ann.Id, Bea.Id], Asked(round: 1));
        Bea.Accepts(term: 5, matched: 1, round: 1);
        Ann.Accepts(term: 5, matched: 1, round: 1);
        Assert.Equal(1, AnsweredBatch());
    }

    private List<ServerId> Asked(int round) =>
    [
        .. Peers.Where(peer => peer.HearsAll().OfType<AppendEntries>().Any(ask => ask.Round.Value == round))
            .Select(peer => peer.Id),
    ];

    private long AnsweredBatch() => Assert.Single(Machine.Hears<AnswerQueries>().Reads).Batch;
}
