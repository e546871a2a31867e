using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>Reads at a leader: ReadIndex (dissertation §6.4).</summary>
public sealed class ReadIndexTests : ServerStory
{
    [Fact]
    public void A_read_is_answered_after_a_majority_confirms_the_leader()
    {
        LeadsInHarmony(term: 5);

        Cora.Reads(batch: 7);
        Machine.HearsNothing();
        Assert.Equal((0, 1), Round(Ann.Hears<AppendEntries>()));   // At once: it waits for no timer.
        Assert.Equal((0, 1), Round(Bea.Hears<AppendEntries>()));

        Ann.Accepts(term: 5, matched: 1, round: 1);
        var read = Assert.Single(MachineAnswers(at: 1));
        Assert.Equal((Cora.Ref, 7), (read.From, read.Batch));
        Disk.HearsNothing();
    }

    [Fact]
    public void A_single_server_confirms_at_once()
    {
        LeadsAlone();

        Cora.Reads(batch: 7);

        Assert.Single(MachineAnswers(at: 1));
    }

    [Fact]
    public void In_a_cluster_of_five_two_followers_confirm_a_read()
    {
        LeadsInHarmony(term: 5, servers: 5);
        Cora.Reads(batch: 7);

        Ann.Accepts(term: 5, matched: 1, round: 1);
        Ann.Accepts(term: 5, matched: 1, round: 1);   // A duplicate answer counts once.
        Machine.HearsNothing();

        Bea.Accepts(term: 5, matched: 1, round: 1);
        MachineAnswers(at: 1);
    }

    [Fact]
    public void Queued_reads_share_one_round()
    {
        LeadsInHarmony(term: 5, servers: 5);

        AllAtOnce(() =>
        {
            Cora.Reads(batch: 1);
            Clem.Reads(batch: 1);
            Bea.AsksForReadIndex(term: 5, id: 300);
            Cora.Reads(batch: 2);
        });

        Assert.Single(Ann.HearsAll());
        Bea.HearsAll();
        Ann.Accepts(term: 5, matched: 1, round: 1);
        Cid.Accepts(term: 5, matched: 1, round: 1);
        Assert.Equal([(Cora.Ref, 1), (Clem.Ref, 1), (Cora.Ref, 2)],
            MachineAnswers(at: 1).Select(read => (read.From, (int)read.Batch)));
        Assert.Equal((new ReadId(300), At(1)), Bea.Hears<ReadIndexReply>() is var reply ? (reply.Id, reply.Index) : default);
    }

    [Fact]
    public void A_round_does_not_confirm_a_read_that_arrived_after_its_start()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Cora.Reads(batch: 2);   // Ann may have voted for Bea by now, after her answer to round 1 left.
        Assert.Equal((0, 1), Round(Assert.IsType<AppendEntries>(Assert.Single(Ann.HearsAll()))));

        Ann.Accepts(term: 5, matched: 1, round: 1);
        Assert.Equal(1, Assert.Single(MachineAnswers(at: 1)).Batch);
        Assert.Equal((0, 2), Round(Ann.Hears<AppendEntries>()));   // The next one, at once.

        Bea.Accepts(term: 5, matched: 1, round: 1);   // Late.
        Machine.HearsNothing();
        Bea.Accepts(term: 5, matched: 1, round: 2);
        Assert.Equal(2, Assert.Single(MachineAnswers(at: 1)).Batch);
    }

    [Fact]
    public void A_late_answer_does_not_replace_a_newer_one()
    {
        LeadsInHarmony(term: 5, servers: 5);
        Cora.Reads(batch: 1);
        Ann.Accepts(term: 5, matched: 1, round: 1);
        Bea.Accepts(term: 5, matched: 1, round: 1);
        MachineAnswers(at: 1);
        Cora.Reads(batch: 2);

        Ann.Accepts(term: 5, matched: 1, round: 2);
        Ann.Accepts(term: 5, matched: 1, round: 1);   // Overtaken on the way.
        Bea.Accepts(term: 5, matched: 1, round: 2);

        MachineAnswers(at: 1);
    }

    [Fact]
    public void A_duplicate_answer_does_not_answer_a_read_twice()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Ann.Accepts(term: 5, matched: 1, round: 1);
        MachineAnswers(at: 1);

        Ann.Accepts(term: 5, matched: 1, round: 1);
        Bea.Accepts(term: 5, matched: 1, round: 1);

        Machine.HearsNothing();
    }

    [Fact]
    public void A_rejection_of_entries_confirms_the_leader()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);

        Ann.Rejects(term: 5, rejected: Id(1, 5), conflict: Id(1, 0), round: 1);

        MachineAnswers(at: 1);
    }

    [Fact]
    public void Answers_to_rounds_of_an_earlier_term_do_not_count()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Ann.Accepts(term: 5, matched: 1, round: 1);
        MachineAnswers(at: 1);

        // Sam is deposed, and elected again in term 7: its rounds begin with number 1 again.
        Ann.Beats(term: 6, previous: Id(1, 5), commit: 1);
        WinsTerm(term: 7);
        AllAccept(term: 7, matched: 2);
        MachineApplies();
        Cora.Reads(batch: 2);
        Assert.Equal((0, 1), Round(Ann.HearsAll().OfType<AppendEntries>().Last()));

        Ann.Accepts(term: 5, matched: 1, round: 1);
        Machine.HearsNothing();
        Ann.Accepts(term: 7, matched: 2, round: 1);
        MachineAnswers(at: 2);
    }

    [Fact]
    public void A_rejection_of_a_message_of_an_earlier_term_does_not_count()
    {
        FollowsAnn(term: 7, log: [5]);

        // Bea led term 5. If she leads term 7 by now, a round of term 5 must not look like one of term 7.
        Bea.Appends(term: 5, Id(1, 5), LogSlice.Empty, round: 40);

        var rejected = Bea.Hears<AppendRejected>();
        Assert.Equal((new Term(7), ReadRound.None), (rejected.Header.Term, rejected.Round));
    }

    [Fact]
    public void Reads_wait_until_the_leader_has_committed_an_entry_of_its_term()
    {
        Leads(term: 5, log: [3, 4]);   // It cannot know whether entry 2 was committed and acknowledged.

        Cora.Reads(batch: 7);
        Ann.HearsNothing();
        Ann.Accepts(term: 5, matched: 2, round: 0);
        Machine.HearsNothing();

        Ann.Accepts(term: 5, matched: 3);
        Assert.Equal(At(3), MachineApplies().Entries.Last.Index);
        Assert.Equal((0, 1), Round(Ann.HearsAll().OfType<AppendEntries>().Last()));
        Ann.Accepts(term: 5, matched: 3, round: 1);
        Assert.Equal(7, Assert.Single(MachineAnswers(at: 3)).Batch);
    }

    [Fact]
    public void A_read_reflects_the_commit_index_at_its_arrival()
    {
        LeadsInHarmony(term: 5);
        Cora.Proposes(batch: 1, "a");
        Cora.Proposes(batch: 2, "b");
        Disk.CatchesUp();
        Ann.Accepts(term: 5, matched: 2);

        Clem.Reads(batch: 1);
        Ann.Accepts(term: 5, matched: 3, round: 1);

        Assert.Equal(At(2), MachineApplies().Entries.Last.Index);
        Assert.Equal(At(3), MachineApplies().Entries.Last.Index);
        MachineAnswers(at: 2);   // Entry 3 was not acknowledged to anyone when the read came.
    }

    [Fact]
    public void Replicated_entries_carry_the_current_round()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        ForgetAllThatWasSaid();   // Say that the round's own message is lost.
        Disk.HearsNothing();

        Cora.Proposes(batch: 2, "a");
        Assert.Equal((1, 1), Round(Ann.Hears<AppendEntries>()));
    }

    [Fact]
    public void A_lost_round_is_replaced_by_one_for_all_waiting_reads()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Cora.Reads(batch: 2);
        ForgetAllThatWasSaid();

        Wait(100);
        Assert.Equal(2, Round(Ann.HearsAll().OfType<AppendEntries>().First()).Round);
        Ann.Accepts(term: 5, matched: 1, round: 2);   // And so the first one is confirmed, too.

        Assert.Equal(1, Assert.Single(MachineAnswers(at: 1)).Batch);
        Assert.Equal(2, Assert.Single(MachineAnswers(at: 1)).Batch);
    }

    [Fact]
    public void A_deposed_leader_refuses_waiting_reads_and_names_the_new_leader()
    {
        LeadsInHarmony(term: 5, servers: 5);
        Cora.Reads(batch: 1);
        Cora.Reads(batch: 2);
        Bea.AsksForReadIndex(term: 5, id: 300);
        ForgetAllThatWasSaid();

        Ann.Beats(term: 6, previous: Id(1, 5));

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Equal((2, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Equal(new ReadId(300), Bea.Hears<ReadIndexRefused>().Id);
        Bea.Accepts(term: 5, matched: 1, round: 1);   // Too late.
        Machine.HearsNothing();
    }

    [Fact]
    public void A_leader_without_a_majority_refuses_waiting_reads()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);

        Wait(600);

        Assert.Equal(ServerRole.Follower, Role().Role);
        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
    }

    [Fact]
    public void A_confirmed_read_is_answered_even_after_a_leader_change()
    {
        LeadsInHarmony(term: 5);
        FillsTheFeed(out var last);
        Clem.Reads(batch: 9);
        Ann.Accepts(term: 5, matched: last, round: 1);
        Assert.DoesNotContain(Machine.HearsAll(), message => message is AnswerQueries);   // After the entries that the read must see.

        Bea.Beats(term: 6, previous: Id(last, 5), commit: last);
        Clem.HearsNothing();
        Machine.Says(new Applied(new LogIndex(last - 1)));

        Assert.Contains(Machine.HearsAll(), message => message is AnswerQueries { At.Value: var at } && at == last);
    }

    [Fact]
    public void An_answer_to_an_unknown_round_is_ignored()
    {
        LeadsInHarmony(term: 5);

        Ann.Accepts(term: 5, matched: 1, round: 3);
        Cora.Reads(batch: 1);

        Machine.HearsNothing();   // Round 1 needs answers that were sent after its start.
    }

    [Fact]
    public void Queries_beyond_the_limit_are_refused_until_others_are_answered()
    {
        Settings = Settings with { ReadsWaitingBytesMax = 100 };
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1, bytes: 100);

        Clem.Reads(batch: 1);
        var refused = Clem.Hears<ProposalRefused>();
        Assert.Equal((1, RefusalReason.Busy), Refusal(refused));
        Assert.Contains("100 bytes of queries are unanswered", refused.Facts, StringComparison.Ordinal);

        Ann.Accepts(term: 5, matched: 1, round: 1);
        var answer = Machine.Hears<AnswerQueries>();
        Clem.Reads(batch: 2);
        Assert.Equal(RefusalReason.Busy, Clem.Hears<ProposalRefused>().Reason);   // They wait at the machine still.

        answer.Quota.Return(answer.Reads[0].Payload.Length);
        Clem.Reads(batch: 3);
        Clem.HearsNothing();
    }

    [Fact]
    public void A_query_that_was_refused_as_busy_never_reaches_the_machine()
    {
        Settings = Settings with { ReadsWaitingBytesMax = 100 };
        LeadsInHarmony(term: 5);
        AllAtOnce(() =>
        {
            Cora.Reads(batch: 1, bytes: 100);
            Clem.Reads(batch: 2);
        });

        Ann.Accepts(term: 5, matched: 1, round: 1);

        Assert.Equal(1, Assert.Single(Machine.Hears<AnswerQueries>().Reads).Batch);
    }

    [Fact]
    public void Refused_reads_no_longer_count()
    {
        Settings = Settings with { ReadsWaitingBytesMax = 100 };
        LeadsInHarmony(term: 5);
        Clem.Reads(batch: 1, bytes: 0);   // Cora's read waits for the next round, and not at the machine.
        Cora.Reads(batch: 1, bytes: 100);
        Ann.Beats(term: 6, previous: Id(1, 5));
        Cora.HearsAll();

        Cora.Reads(batch: 2);

        Cora.HearsNothing();   // It waits for Ann, who leads now.
    }

    [Fact]
    public void A_refused_read_gets_no_round()
    {
        Settings = Settings with { ReadsWaitingBytesMax = 3 };
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Cora.Reads(batch: 2);
        Assert.Equal((2, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
        ForgetAllThatWasSaid();

        Ann.Accepts(term: 5, matched: 1, round: 1);

        Ann.HearsNothing();
    }

    [Fact]
    public void A_rejection_from_an_earlier_term_confirms_no_read()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);

        Ann.Rejects(term: 4, Id(1, 4), Id(1, 0), round: 1);

        Machine.HearsNothing();
    }

    [Fact]
    public void Reads_get_their_round_when_the_own_disk_completes_the_first_commit()
    {
        Campaigns(term: 5, log: [4]);
        Ann.Votes(term: 5);
        Ann.Accepts(term: 5, matched: 2);
        Cora.Reads(batch: 1);
        ForgetAllThatWasSaid();

        Disk.CatchesUp();

        Assert.Equal(new ReadRound(1), Ann.Hears<AppendEntries>().Round);
    }

    // More than the machine is given at a time: the last entry is committed, and waits for the machine.
    private void FillsTheFeed(out int last)
    {
        var large = new string('x', 1000 * 1000);
        for (var batch = 1; batch <= 6; batch++) Cora.Proposes(batch, large);
        Disk.CatchesUp();
        last = 7;
        Ann.Accepts(term: 5, matched: last);
        Assert.Equal(At(last), Status().CommitIndex);
        ForgetAllThatWasSaid();
    }

    private void LeadsAlone()
    {
        Follows(term: 4, servers: 1);
        Disk.CatchesUp();
        Disk.CatchesUp();
        Assert.Equal(At(1), MachineApplies().Entries.Last.Index);
        Assert.Equal(ServerRole.Leader, Status().Role);
    }

    private IReadOnlyList<QueuedRead> MachineAnswers(int at)
    {
        var answer = Machine.Hears<AnswerQueries>();
        Assert.Equal(At(at), answer.At);
        return answer.Reads;
    }

    private static (int Entries, long Round) Round(AppendEntries append) => (append.Entries.Count, append.Round.Value);
}
