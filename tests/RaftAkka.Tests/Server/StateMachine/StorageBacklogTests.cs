using RaftAkka.Machine;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>A server whose own storage is behind with flushes or compaction.</summary>
public sealed class StorageBacklogTests : ServerStory
{
    [Theory, InlineData(99, 0), InlineData(100, 100)]
    public void A_follower_tells_its_leader_a_backlog_that_may_slow_writes(int percent, int told)
    {
        FollowsAnn(term: 5, log: [5]);
        Measures(percent);

        Ann.Beats(term: 5, Id(1, 5));

        Assert.Equal(told, Ann.Hears<AppendAccepted>().Backlog);
    }

    [Fact]
    public void A_follower_far_behind_stores_entries_and_applies_them_after_its_compaction()
    {
        FollowsAnn(term: 5, log: [5]);
        Measures(200);

        Ann.Appends(term: 5, Id(1, 5), Entries(2, 5), commit: 2);
        Disk.CatchesUp();
        Assert.Equal(At(2), Ann.Hears<AppendAccepted>().Matched);
        Machine.HearsNothing();

        Measures(199);
        Assert.Equal([Id(1, 5), Id(2, 5)], Machine.Hears<ApplyEntries>().Entries.Ids());
    }

    [Fact]
    public void A_long_pause_is_named_and_leaves_reads_and_leadership_to_others()
    {
        FollowsAnn(term: 5, log: [5]);

        StaysAt(200);
        Cora.Reads(batch: 1, ReadConsistency.Stale);
        Ann.TellsToCampaign(term: 5);

        Assert.Equal((1, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Equal((ServerRole.Follower, 5), Role());
        Assert.Collection(
            Status().Problems,
            pause => Assert.StartsWith("It applies no entries until", pause, StringComparison.Ordinal),
            cause => Assert.StartsWith("Its storage is behind", cause, StringComparison.Ordinal));

        Measures(0);
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_lasting_backlog_is_logged_once()
    {
        FollowsAnn(term: 5, log: [5]);

        DropsWithOneWarning("is behind: tables wait, which is a backlog of 120 %", () => StaysAt(120));
    }

    [Fact]
    public void A_paused_follower_that_is_elected_applies_its_entries()
    {
        FollowsAnn(term: 5, log: [5]);
        StaysAt(200);
        Machine.HearsNothing();

        WinsTerm(6);
        AllAccept(term: 6, matched: 2);

        Assert.Equal(At(2), Machine.Hears<ApplyEntries>().Entries.Last.Index);
    }

    [Fact]
    public void Full_write_buffers_pause_even_a_leader_until_the_flush_ends()
    {
        LeadsInHarmony(term: 5);
        Machine.Says(new BacklogMeasured(new(200, "") { IsMemoryFull = true }, WantsSnapshot: false));

        CommitsBatches(1, with: Ann);
        Machine.HearsNothing();

        Measures(0);
        Machine.Hears<ApplyEntries>();
    }

    [Fact]
    public void A_finished_compaction_gets_a_checkpoint_without_further_entries()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();

        Machine.Says(new BacklogMeasured(StorageBacklog.None, WantsSnapshot: true));

        Machine.Hears<CaptureSnapshot>();
    }

    // It would refuse, and each refusal counts as a failed snapshot.
    [Fact]
    public void A_suspended_machine_is_not_asked_for_that_checkpoint()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();
        Machine.Says(new MachineSuspended("It is from version 2."));

        Machine.Says(new BacklogMeasured(StorageBacklog.None, WantsSnapshot: true));

        Machine.HearsNothing();
    }

    private void Measures(int percent) =>
        Machine.Says(new BacklogMeasured(new(percent, "tables wait"), WantsSnapshot: false));

    private void StaysAt(int percent) => ForBeats(50, () =>
    {
        Measures(percent);
        Ann.Beats(term: 5, Id(1, 5), commit: percent < 200 ? 0 : 1);
    });
}
