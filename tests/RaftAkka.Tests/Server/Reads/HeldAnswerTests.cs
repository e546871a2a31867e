using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>The machine answers a batch of queries during its round, and the answer waits for it.</summary>
public sealed class HeldAnswerTests : ServerStory
{
    private ReadQuota _quota = null!;

    [Fact]
    public void An_early_answer_leaves_when_a_majority_has_confirmed_the_leader()
    {
        LeadsInHarmony(term: 5, servers: 5);
        Cora.Queries(batch: 7);

        Answer(MachineGets(at: 1));
        Ann.Accepts(term: 5, matched: 1, round: 1);
        Cora.HearsNothing();

        Bea.Accepts(term: 5, matched: 1, round: 1);
        Assert.Equal(7, Cora.Hears<QueriesAnswered>().Batch);
        Machine.HearsNothing();
    }

    [Fact]
    public void An_answer_after_the_round_leaves_at_once_even_under_a_new_leader()
    {
        LeadsInHarmony(term: 5);
        Cora.Queries(batch: 7);
        var read = MachineGets(at: 1);

        Ann.Accepts(term: 5, matched: 1, round: 1);
        Bea.Beats(term: 6, previous: Id(1, 5));
        Cora.HearsNothing();

        Answer(read);
        Assert.Equal(7, Cora.Hears<QueriesAnswered>().Batch);
    }

    [Fact]
    public void An_earlier_round_releases_no_answer()
    {
        LeadsInHarmony(term: 5);
        Cora.Reads(batch: 1);
        Ann.Accepts(term: 5, matched: 1, round: 1);
        MachineGets(at: 1);

        Cora.Queries(batch: 2);
        Answer(MachineGets(at: 1));
        Bea.Accepts(term: 5, matched: 1, round: 1);   // Late.
        Cora.HearsNothing();

        Ann.Accepts(term: 5, matched: 1, round: 2);
        Assert.Equal(2, Cora.Hears<QueriesAnswered>().Batch);
    }

    [Fact]
    public void Only_one_answer_is_held_at_a_time()
    {
        LeadsInHarmony(term: 5);
        AllAtOnce(() =>
        {
            Cora.Queries(batch: 1);
            Cora.Queries(batch: 2);
        });
        Cora.Queries(batch: 3);
        Assert.Equal(1, MachineGets(at: 1).Batch);
        Machine.HearsNothing();

        Ann.Accepts(term: 5, matched: 1, round: 1);

        Assert.Equal((2, null), MachineGets(at: 1) is var read ? (read.Batch, read.Held) : default);
        Machine.HearsNothing();
    }

    [Fact]
    public void A_leader_answers_nothing_early_before_it_has_committed_an_entry_of_its_term()
    {
        Leads(term: 5, log: [3, 4]);   // It cannot know whether entry 2 was committed and acknowledged.

        Cora.Queries(batch: 7);

        Machine.HearsNothing();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_deposed_leader_refuses_the_read_and_discards_its_answer(bool isAnsweredBefore)
    {
        LeadsInHarmony(term: 5);
        Cora.Queries(batch: 7);
        var read = MachineGets(at: 1);
        if (isAnsweredBefore) Answer(read);

        Ann.Beats(term: 6, previous: Id(1, 5));
        Bea.Accepts(term: 5, matched: 1, round: 1);   // Too late.
        if (!isAnsweredBefore) Answer(read);

        Assert.Equal((7, RefusalReason.NotLeader), Refusal(Cora.Hears<ProposalRefused>()));
        Cora.HearsNothing();
        Assert.Equal(0, _quota.Bytes);
    }

    [Fact]
    public void A_read_that_the_machine_returns_is_refused_once()
    {
        LeadsInHarmony(term: 5);
        Cora.Queries(batch: 7);

        Machine.Says(new ClientsNotServed([], [MachineGets(at: 1)]));
        Ann.Beats(term: 6, previous: Id(1, 5));

        Assert.IsType<ProposalRefused>(Assert.Single(Cora.HearsAll()));
        Assert.Equal(0, _quota.Bytes);
    }

    [Fact]
    public void The_answer_of_a_machine_that_is_suspended_meanwhile_is_discarded()
    {
        LeadsInHarmony(term: 5);
        Cora.Queries(batch: 7);
        Answer(MachineGets(at: 1));

        Machine.Says(new MachineSuspended("It is from version 2."));
        Ann.Accepts(term: 5, matched: 1, round: 1);

        Assert.IsType<ProposalRefused>(Assert.Single(Cora.HearsAll()));
        Assert.Equal(0, _quota.Bytes);
    }

    private QueuedRead MachineGets(int at)
    {
        var queries = Machine.Hears<AnswerQueries>();
        Assert.Equal(At(at), queries.At);
        _quota = queries.Quota;
        return Assert.Single(queries.Reads);
    }

    private void Answer(QueuedRead read)
    {
        var answers = new QueryAnswers(Machine.Ref, new ServerId("sam"), failures: null!);
        answers.Send(new OpenRead(read, _quota), [], bytes: 0);
    }
}
