using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>Reads at a follower: it asks the leader for a read index.</summary>
public sealed class FollowerReadsTests : ServerStory
{
    [Fact]
    public void A_follower_asks_the_leader_for_the_read_index_and_answers_itself()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();

        Cora.Reads(batch: 7);
        var ask = Ann.Hears<AskReadIndex>();
        Assert.Equal(new Term(5), ask.Header.Term);
        Bea.HearsNothing();

        Ann.AnswersReadIndex(term: 5, ask.Id, index: 1);
        var answer = Machine.Hears<AnswerQueries>();
        Assert.Equal((At(1), Cora.Ref, 7L), (answer.At, answer.Reads[0].From, answer.Reads[0].Batch));
        Disk.HearsNothing();
    }

    [Fact]
    public void A_follower_answers_after_it_has_applied_the_read_index()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();
        Cora.Reads(batch: 7);

        Ann.AnswersReadIndex(term: 5, Ann.Hears<AskReadIndex>().Id, index: 2);
        Machine.HearsNothing();

        Ann.Appends(term: 5, Id(1, 5), Entries(2, 5), commit: 2);
        Assert.Equal(At(2), MachineApplies().Entries.Last.Index);
        Assert.Equal(At(2), Machine.Hears<AnswerQueries>().At);
    }

    [Fact]
    public void A_follower_with_a_poll_asks_for_each_commit_index()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        Ann.Beats(term: 5, Id(1, 5), commit: 1);
        Assert.False(Ann.Hears<AppendAccepted>().WantsCommits);

        Cora.Polls(batch: 7);
        Ann.Beats(term: 5, Id(1, 5), commit: 1);

        Assert.True(Ann.Hears<AppendAccepted>().WantsCommits);
    }

    [Fact]
    public void A_follower_that_stays_behind_gives_up_its_polls_until_it_has_caught_up()
    {
        FollowsAnn(term: 5, log: [5], commit: 1);
        MachineApplies();
        Cora.Polls(batch: 7);
        Machine.Hears<AnswerQueries>();

        for (var beat = 0; beat < 12; beat++)
        {
            Ann.Beats(term: 5, Id(1, 5), commit: 2);
            Wait(50);
        }

        Machine.Hears<EndPolls>();
        Cora.Polls(batch: 8);
        Assert.Contains("is catching up", Cora.Hears<ProposalRefused>().Facts);

        Ann.Appends(term: 5, Id(1, 5), Entries(2, 5), commit: 2);
        MachineApplies();
        Cora.Polls(batch: 9);
        Machine.Hears<AnswerQueries>();
    }

    [Fact]
    public void Queued_reads_share_one_request_and_later_ones_wait_for_the_next()
    {
        FollowsAnn(term: 5);
        AllAtOnce(() =>
        {
            Cora.Reads(batch: 1);
            Clem.Reads(batch: 1);
        });
        var first = Assert.IsType<AskReadIndex>(Assert.Single(Ann.HearsAll()));
        Cora.Reads(batch: 2);
        Ann.HearsNothing();

        Ann.AnswersReadIndex(term: 5, first.Id, index: 0);
        Assert.Equal(2, Machine.Hears<AnswerQueries>().Reads.Count);
        var second = Ann.Hears<AskReadIndex>();
        Assert.NotEqual(first.Id, second.Id);

        Ann.AnswersReadIndex(term: 5, first.Id, index: 0);   // The network made a copy, which is older than the read.
        Machine.HearsNothing();
        Ann.AnswersReadIndex(term: 5, second.Id, index: 0);
        Assert.Equal(2, Machine.Hears<AnswerQueries>().Reads[0].Batch);
    }

    [Fact]
    public void After_a_restart_answers_to_earlier_requests_are_ignored()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);
        var before = Ann.Hears<AskReadIndex>();

        // The server has restarted. If it reused its numbers, its first request would look like this one.
        Incarnation = 1L << 40;
        FollowsAnn(term: 5);
        Cora.Reads(batch: 2);
        Assert.NotEqual(before.Id, Ann.Hears<AskReadIndex>().Id);
        Ann.AnswersReadIndex(term: 5, before.Id, index: 0);

        Machine.HearsNothing();
    }

    [Fact]
    public void A_lost_request_is_repeated_and_either_answer_counts()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);
        var first = Ann.Hears<AskReadIndex>();
        Cora.Reads(batch: 2);

        Wait(50);
        Ann.HearsNothing();   // No timer is needed: the leader's next message triggers the retry.
        Ann.Beats(term: 5, previous: Id(0, 0));
        var second = Ann.HearsAll().OfType<AskReadIndex>().Single();

        Ann.AnswersReadIndex(term: 5, first.Id, index: 0);   // Late, not lost.
        Assert.Equal(1, Assert.Single(Machine.Hears<AnswerQueries>().Reads).Batch);
        Ann.AnswersReadIndex(term: 5, second.Id, index: 0);
        Assert.Equal(2, Assert.Single(Machine.Hears<AnswerQueries>().Reads).Batch);
    }

    [Fact]
    public void The_answer_to_a_later_request_also_answers_earlier_ones()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);
        Ann.HearsAll();
        Wait(50);
        Ann.Beats(term: 5, previous: Id(0, 0));

        Ann.AnswersReadIndex(term: 5, Ann.HearsAll().OfType<AskReadIndex>().Single().Id, index: 0);

        Assert.Equal(1, Assert.Single(Machine.Hears<AnswerQueries>().Reads).Batch);
    }

    [Fact]
    public void Requests_are_not_repeated_while_answers_arrive()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);
        Ann.AnswersReadIndex(term: 5, Ann.Hears<AskReadIndex>().Id, index: 0);

        Wait(50);
        Ann.Beats(term: 5, previous: Id(0, 0));

        Assert.IsType<AppendAccepted>(Assert.Single(Ann.HearsAll()));
    }

    [Fact]
    public void Reads_are_refused_if_the_leader_sends_heartbeats_but_no_read_index()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);

        ForBeats(11, () => Ann.Beats(term: 5, previous: Id(0, 0)));

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Cora.HearsNothing();
    }

    [Fact]
    public void When_the_leader_is_lost_waiting_reads_are_refused()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);
        Cora.Reads(batch: 2);
        var ask = Ann.Hears<AskReadIndex>();

        Wait(600);
        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Equal((2, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));

        Ann.AnswersReadIndex(term: 5, ask.Id, index: 0);
        Machine.HearsNothing();
    }

    [Fact]
    public void In_a_newer_term_waiting_reads_are_refused()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);

        Bea.Beats(term: 6, previous: Id(0, 0));

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Cora.HearsNothing();
    }

    [Fact]
    public void If_the_asked_server_does_not_lead_the_reads_are_refused()
    {
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1);
        var ask = Ann.Hears<AskReadIndex>();
        Cora.Reads(batch: 2);

        Ann.RefusesReadIndex(term: 5, ask.Id);

        Assert.Equal((1, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Cora.HearsNothing();
        Ann.Hears<AskReadIndex>();   // The second one's turn.
    }

    [Fact]
    public void A_follower_refuses_a_request_for_the_read_index()
    {
        FollowsAnn(term: 5);

        Bea.AsksForReadIndex(term: 5, id: 300);

        Assert.Equal(new ReadId(300), Bea.Hears<ReadIndexRefused>().Id);
    }

    [Fact]
    public void Each_answer_has_the_round_of_its_message()
    {
        FollowsAnn(term: 5, log: [5]);

        Ann.Appends(term: 5, Id(1, 5), Entries(2, 5), round: 8);
        Ann.HearsNothing();
        Disk.CatchesUp();
        Assert.Equal(new ReadRound(8), Ann.Hears<AppendAccepted>().Round);   // Of the message that it answers.

        Ann.Appends(term: 5, Id(2, 5), LogSlice.Empty, round: 9);
        Assert.Equal(new ReadRound(9), Ann.Hears<AppendAccepted>().Round);
        Ann.Appends(term: 5, Id(5, 5), LogSlice.Empty, round: 10);
        Assert.Equal(new ReadRound(10), Ann.Hears<AppendRejected>().Round);
    }

    [Fact]
    public void Queries_beyond_the_limit_are_refused_as_busy()
    {
        Settings = Settings with { ReadsWaitingBytesMax = 100 };
        FollowsAnn(term: 5);
        Cora.Reads(batch: 1, bytes: 100);

        Clem.Reads(batch: 1);

        Assert.Equal((1, RefusalReason.Busy), Refusal(Clem.Hears<ProposalRefused>()));
    }

    [Fact]
    public void A_refused_read_causes_no_request()
    {
        Settings = Settings with { ReadsWaitingBytesMax = 3 };
        FollowsAnn(term: 5, log: [5], commit: 1);
        Cora.Reads(batch: 1);
        Cora.Reads(batch: 2);
        Assert.Equal((2, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));

        Ann.AnswersReadIndex(term: 5, Ann.Hears<AskReadIndex>().Id, index: 1);

        Ann.HearsNothing();
    }
}
