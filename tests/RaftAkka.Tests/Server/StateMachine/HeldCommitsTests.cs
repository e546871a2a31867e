using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>A follower gets a stream of small entries, and each commits the one before it.</summary>
public sealed class HeldCommitsTests : ServerStory
{
    private int _last = 1;

    public HeldCommitsTests()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();
    }

    [Fact]
    public void The_machine_gets_32_entries_at_once()
    {
        AnnAppends(32);
        Machine.HearsNothing();

        AnnAppends(1);

        Assert.Equal(32, MachineApplies().Entries.Count);
    }

    [Fact]
    public void Large_entries_do_not_wait()
    {
        AnnAppends(2, new string('x', 20_000));

        Assert.Equal(At(2), MachineApplies().Entries.Last.Index);
    }

    [Fact]
    public void Entries_wait_for_one_heartbeat_interval_while_more_arrive()
    {
        Wait(49);
        AnnAppends(2);
        Machine.HearsNothing();

        Wait(1);
        AnnAppends(1);

        Assert.Equal(At(3), MachineApplies().Entries.Last.Index);
    }

    [Theory]
    [InlineData("a heartbeat")]
    [InlineData("the same commit index again")]
    [InlineData("silence")]
    [InlineData("a lost connection")]
    [InlineData("a newer term")]
    [InlineData("a transfer of leadership")]
    [InlineData("a request for a snapshot")]
    [InlineData("the stop")]
    public void The_machine_gets_the_held_entries_at(string happening)
    {
        AnnAppends(3);
        Machine.HearsNothing();

        Happen(happening);

        Assert.Equal([Id(2, 5), Id(3, 5)], MachineApplies().Entries.Ids().Take(2));
    }

    [Fact]
    public void A_stale_read_sees_all_entries_that_the_follower_knows_as_committed()
    {
        AnnAppends(3);

        Cora.Reads(batch: 7, ReadConsistency.Stale);

        Assert.Equal(At(3), Machine.Hears<ApplyEntries>().Entries.Last.Index);
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void A_read_does_not_wait_for_further_entries()
    {
        AnnAppends(1);
        Cora.Reads(batch: 7);
        Ann.AnswersReadIndex(term: 5, Ann.HearsAll().OfType<AskReadIndex>().Single().Id, index: 2);

        AnnAppends(1);

        Assert.Equal(At(2), Machine.Hears<ApplyEntries>().Entries.Last.Index);
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void A_follower_with_a_poll_holds_no_entry()
    {
        Cora.Polls(batch: 7);
        Machine.Hears<AnswerQueries>();

        AnnAppends(2);

        Assert.Equal(At(2), MachineApplies().Entries.Last.Index);
    }

    private void AnnAppends(int count, string command = "put")
    {
        for (var end = _last + count; _last < end; _last++)
        {
            Ann.Appends(term: 5, Id(_last, 5), LogSlice.Of([Entry(_last + 1, 5, command)]), commit: _last);
            Disk.CatchesUp();
        }
    }

    private void Happen(string happening)
    {
        switch (happening)
        {
            case "a heartbeat": Ann.Beats(term: 5, Id(4, 5), commit: 4); break;
            case "the same commit index again": Ann.Announces(term: 5, Id(4, 5), commit: 3); break;
            case "silence": Wait(500); break;
            case "a lost connection": Observer.Says(new PeerConnectionLost(Ann.Id)); break;
            case "a newer term": Bea.Beats(term: 6, Id(4, 5), commit: 1); break;
            case "a transfer of leadership": Ann.TellsToCampaign(term: 5); break;
            case "a request for a snapshot": Cora.Says(new TakeSnapshot(Cluster, Group)); break;
            default: Observer.Says(PrepareToStop.Instance); break;
        }
    }
}
