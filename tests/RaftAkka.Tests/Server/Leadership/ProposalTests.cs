using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class ProposalTests : ServerStory
{
    [Fact]
    public void A_proposal_is_written_and_sent_at_once_and_answered_by_the_machine()
    {
        LeadsInHarmony(term: 5);

        Cora.Proposes(batch: 7, "put");
        var write = Disk.Takes();
        var entry = Assert.Single(write.Entries);
        Assert.Equal((Id(2, 5), EntryKind.Commands, "put"), (entry.Id, entry.Kind, entry.Text()));
        Assert.Same(entry, Assert.Single(Ann.Hears<AppendEntries>().Entries));
        Assert.Same(entry, Assert.Single(Bea.Hears<AppendEntries>().Entries));

        Disk.Finishes(write);
        Machine.HearsNothing();

        Bea.Accepts(term: 5, matched: 2);
        var apply = Machine.Hears<RaftAkka.Machine.ApplyEntries>();
        Assert.Equal([Id(2, 5)], apply.Entries.Ids());
        Assert.Equal([new Waiter(At(2), Cora.Ref, Batch: 7)], apply.Waiters);
        Cora.HearsNothing();
    }

    [Fact]
    public void Only_commands_have_the_time_at_which_the_leader_wrote_them()
    {
        LeadsInHarmony(term: 5);

        AllAtOnce(() =>
        {
            Cora.Proposes(batch: 1, "a");
            Cora.Proposes(batch: 2, "b", EntryKind.OpenSession);
        });

        var now = Sys.Scheduler.Now.ToUnixTimeMilliseconds();
        Assert.Equal([now, null], Disk.Takes().Entries.Select(entry => entry.Time?.ToUnixTimeMilliseconds()));
    }

    [Fact]
    public void Queued_proposals_share_one_write_and_one_message()
    {
        LeadsInHarmony(term: 5);

        AllAtOnce(() =>
        {
            Cora.Proposes(batch: 1, "a");
            Clem.Proposes(batch: 1, "b");
            Cora.Proposes(batch: 2, "c", EntryKind.RegisterSession);
        });

        Assert.Equal(["a", "b", "c"], Disk.Takes().Entries.Select(entry => entry.Text()));
        Assert.Equal([EntryKind.Commands, EntryKind.Commands, EntryKind.RegisterSession],
            Ann.Hears<AppendEntries>().Entries.Select(entry => entry.Kind));
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 4);
        Assert.Equal(
            [new Waiter(At(2), Cora.Ref, 1), new Waiter(At(3), Clem.Ref, 1), new Waiter(At(4), Cora.Ref, 2)],
            MachineApplies().Waiters);
    }

    [Fact]
    public void Proposals_queued_during_an_election_are_accepted_by_the_new_leader()
    {
        Campaigns(term: 5);

        AllAtOnce(() =>
        {
            Ann.Votes(term: 5);
            Cora.Proposes(batch: 1);
        });

        Cora.HearsNothing();   // Not refused.
        Assert.Equal([Id(1, 5)], Disk.Takes().Entries.Ids());
        Assert.Equal([Id(2, 5)], Disk.Takes().Entries.Ids());
    }

    [Fact]
    public void When_leadership_is_lost_waiting_proposals_become_unknown()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1);

        Ann.Beats(term: 6, previous: Id(1, 5));

        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((1, RefusalReason.LeadershipLost), Refusal(refused));
        Assert.Equal((null, new Term(6)), (refused.View.Leader, refused.View.Term));   // Not this server any more.
    }

    [Fact]
    public void A_proposal_not_yet_in_the_log_when_leadership_is_lost_is_refused()
    {
        LeadsInHarmony(term: 5);
        Disk.HearsAll();

        AllAtOnce(() =>
        {
            Cora.Proposes(batch: 1);
            Ann.Beats(term: 6, previous: Id(1, 5));
        });

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Equal(At(1), Status().LastIndex);
        Assert.Equal(new Term(6), Assert.Single(Disk.HearsAll().Cast<WriteLog>()).HardState!.Value.Term);
    }

    [Fact]
    public void A_leader_without_a_majority_answers_waiting_proposals()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1);

        Wait(500);

        Assert.Equal((1, RefusalReason.LeadershipLost), Refusal(Cora.Hears<ProposalRefused>()));
    }

    [Fact]
    public void Proposals_that_are_being_applied_are_answered_only_by_the_machine()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1);
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);
        Assert.Single(Machine.Hears<RaftAkka.Machine.ApplyEntries>().Waiters);

        Ann.Beats(term: 6, previous: Id(2, 5));

        Cora.HearsNothing();
    }

    [Fact]
    public void After_a_second_election_a_reused_index_answers_only_its_own_proposal()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1, "cora");                                       // Entry 2@5.
        Ann.Appends(term: 6, previous: Id(1, 5), Entries(2, 6), commit: 1);    // Entry 2@6 in its place.
        Assert.Equal(RefusalReason.LeadershipLost, Cora.Hears<ProposalRefused>().Reason);
        Ann.Appends(term: 7, previous: Id(1, 5), LogSlice.Empty);
        Disk.CatchesUp();
        WinsTerm(8);                                                           // Entry 3@8.
        Clem.Proposes(batch: 1, "clem");                                       // Entry 4@8.
        Disk.CatchesUp();

        Ann.Accepts(term: 5, matched: 2);   // Late, for the first leadership: it does not count.
        Assert.Equal(At(1), Status().CommitIndex);

        Ann.Accepts(term: 8, matched: 4);
        var apply = Machine.Hears<RaftAkka.Machine.ApplyEntries>();
        Assert.Equal([Id(2, 6), Id(3, 8), Id(4, 8)], apply.Entries.Ids());
        Assert.Equal([new Waiter(At(4), Clem.Ref, 1)], apply.Waiters);
        Cora.HearsNothing();
        Clem.HearsNothing();
    }

    [Fact]
    public void With_a_full_disk_new_proposals_are_refused_and_accepted_ones_wait()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1);
        Disk.Says(new LogOutOfSpace("0 bytes are left"));

        Clem.Proposes(batch: 1);
        var refused = Clem.Hears<ProposalRefused>();
        Assert.Equal((1, RefusalReason.Busy), Refusal(refused));
        Assert.Contains("0 bytes are left", refused.Facts, StringComparison.Ordinal);
        Assert.Equal((ServerRole.Leader, 5), Role());
        Cora.HearsNothing();

        Disk.Says(new LogHasSpace());
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);
        Assert.Equal(Cora.Ref, Assert.Single(MachineApplies().Waiters).From);
        Clem.Proposes(batch: 2);
        Clem.HearsNothing();
    }

    [Fact]
    public void Uncommitted_bytes_are_limited()
    {
        // Record headers count, because a million empty commands need memory too.
        Settings = Settings with { UncommittedBytesMax = 2 * (RecordCodec.HeaderBytes + 5) };
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1, "12345");
        Cora.Proposes(batch: 2, "12345");
        Cora.HearsNothing();

        Cora.Proposes(batch: 3, "1");
        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((3, RefusalReason.Busy), Refusal(refused));
        Assert.Contains("66", refused.Facts, StringComparison.Ordinal);

        // Committed entries free their space.
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);
        Cora.Proposes(batch: 4, "1");
        Cora.HearsNothing();
    }

    [Fact]
    public void A_busy_leader_has_a_limited_reserve_for_urgent_proposals()
    {
        Settings = Settings with { UncommittedBytesMax = 2, BatchBytesMax = 100 };
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1, new string('x', 100));

        Cora.Says(new Propose(2, EntryKind.Commands, new byte[100]) { IsUrgent = true });
        Cora.HearsNothing();

        Cora.Says(new Propose(3, EntryKind.Commands, new byte[100]) { IsUrgent = true });
        Assert.Equal((3, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
    }

    [Fact]
    public void Proposals_count_towards_the_limit_before_they_are_appended()
    {
        Settings = Settings with { UncommittedBytesMax = 2 * (RecordCodec.HeaderBytes + 5) };
        LeadsInHarmony(term: 5);

        AllAtOnce(() => Cora.ProposesBatches(3, "12345"));

        Assert.Equal((3, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
    }

    // Otherwise its queue of committed entries would grow without bound.
    [Fact]
    public void A_slow_state_machine_makes_the_leader_busy()
    {
        Settings = Settings with { UncommittedBytesMax = 2 * 1024 * 1024 };
        LeadsInHarmony(term: 5);
        var large = new string('x', 1024 * 1024);
        CommitsBatches(6, with: Ann, large);

        Assert.Equal(At(7), Status().CommitIndex);
        Cora.HearsNothing();

        Cora.Proposes(batch: 7, "1");
        var refused = Cora.Hears<ProposalRefused>();
        Assert.Equal((7, RefusalReason.Busy), Refusal(refused));
        Assert.Contains("committed and applied", refused.Facts, StringComparison.Ordinal);

        MachineApplies();   // The next one is accepted.
        Cora.Proposes(batch: 8, "1");
        Cora.HearsNothing();
    }
}
