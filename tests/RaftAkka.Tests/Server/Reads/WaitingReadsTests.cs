using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Reads;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>Reads on their way to the state machine, of which at most 100 bytes may wait.</summary>
public sealed class WaitingReadsTests
{
    private readonly ServerFixture _sam = new(change: settings => settings with { ReadsWaitingBytesMax = 100 });
    private readonly WaitingReads _reads;

    public WaitingReadsTests() => _reads = new WaitingReads(_sam.Server);

    [Fact]
    public void A_read_reaches_the_machine_after_the_entries_of_its_read_index()
    {
        _reads.OnDispatched(At(3));
        _reads.Answer(At(5), [new QueuedRead(_sam.Cora, 1, default)]);
        _reads.OnDispatched(At(4));
        _sam.Machine.HearsNothing();

        _reads.OnDispatched(At(7));
        Assert.Equal(At(5), _sam.Machine.Hears<AnswerQueries>().At);
    }

    [Fact]
    public void Reads_beyond_the_limit_are_refused_until_others_end()
    {
        Assert.True(_reads.TryAdmit(Query(1), _sam.Cora, out _));
        Assert.False(_reads.TryAdmit(Query(2), _sam.Cora, out _));
        Assert.Equal(RefusalReason.Busy, _sam.Cora.Hears<ProposalRefused>().Reason);

        _reads.Refuse([new QueuedRead(_sam.Cora, 1, new byte[100])]);
        Assert.Equal(RefusalReason.NotLeader, _sam.Cora.Hears<ProposalRefused>().Reason);
        Assert.True(_reads.TryAdmit(Query(3), _sam.Cora, out _));
    }

    [Fact]
    public void No_read_waits_at_a_follower_that_restores_a_snapshot()
    {
        _sam.Server.MachineHealth.OnRestoring();
        Assert.False(_reads.TryAdmit(Query(1), _sam.Cora, out _));
        Assert.Equal(RefusalReason.Busy, _sam.Cora.Hears<ProposalRefused>().Reason);

        _sam.Server.MachineHealth.OnRestored();
        Assert.True(_reads.TryAdmit(Query(2), _sam.Cora, out _));
    }

    [Fact]
    public void Long_polls_leave_room_for_other_reads()
    {
        var poll = Query(1) with { IsLongPoll = true };
        Assert.True(_reads.TryAdmit(poll, _sam.Cora, out var queued));
        Assert.True(_reads.TryAdmit(poll with { Batch = 2 }, _sam.Cora, out _));
        Assert.True(_reads.TryAdmit(Query(3), _sam.Cora, out _));

        var taken = queued.Polls!.Bytes;
        _reads.Refuse([queued]);
        Assert.Equal(taken / 2, queued.Polls.Bytes);
    }

    // The server may have been removed, or its leader may have sent a wrong index.
    [Fact]
    public void A_read_whose_entries_do_not_come_is_refused_and_leaves_room_for_others()
    {
        _reads.TryAdmit(Query(1), _sam.Cora, out _);
        _reads.Answer(At(900), [new QueuedRead(_sam.Cora, 1, new byte[100])]);
        _sam.Pass(9_999);
        _reads.RefuseOverdue();
        _sam.Cora.HearsNothing();

        _sam.Pass(1);
        _reads.RefuseOverdue();

        Assert.Equal((1, RefusalReason.NotLeader), ServerStory.Refusal(_sam.Cora.Hears<ProposalRefused>()));
        Assert.True(_reads.TryAdmit(Query(2), _sam.Cora, out _));
    }

    [Fact]
    public void Reads_that_have_not_waited_long_stay_in_order_when_others_are_refused()
    {
        _reads.Answer(At(900), [new QueuedRead(_sam.Cora, 1, default)]);
        _sam.Pass(9_000);
        _reads.Answer(At(6), [new QueuedRead(_sam.Cora, 2, default)]);
        _reads.Answer(At(5), [new QueuedRead(_sam.Cora, 3, default)]);
        _sam.Pass(1_000);

        _reads.RefuseOverdue();
        _reads.OnDispatched(At(6));

        Assert.Equal(At(5), _sam.Machine.Hears<AnswerQueries>().At);
        Assert.Equal(At(6), _sam.Machine.Hears<AnswerQueries>().At);
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_read_is_refused_if_the_state_turns_out_wrong_before_its_index_is_known()
    {
        Assert.True(_reads.TryAdmit(Query(1), _sam.Cora, out var read));
        _reads.OnDispatched(At(3));
        _sam.Server.MachineHealth.Divergence = "its state differs";

        _reads.Answer(At(3), [read]);

        Assert.Equal(RefusalReason.Busy, _sam.Cora.Hears<ProposalRefused>().Reason);
        _sam.Machine.HearsNothing();
    }

    private static SendQueries Query(long batch) => new(batch, new byte[100], ReadConsistency.Linearizable);
}
