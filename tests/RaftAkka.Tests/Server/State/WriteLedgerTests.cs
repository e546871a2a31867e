using RaftAkka.Log;
using RaftAkka.Server.State;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.State;

public sealed class WriteLedgerTests
{
    private static readonly ServerId Ann = new("ann");

    [Fact]
    public void A_ticket_can_be_printed() =>
        Assert.Equal("3", WriteTicket.None.Next.Next.Next.ToString());

    [Fact]
    public void Recovered_entries_are_durable_and_submitted_ones_are_not()
    {
        var ledger = new WriteLedger(At(4));

        var write = ledger.Submit(Entries(5, 1, 1));
        Assert.Equal((At(4), false), (ledger.Durable, ledger.IsDurable(write)));

        ledger.Acknowledge(write);
        Assert.Equal((At(6), true), (ledger.Durable, ledger.IsDurable(write)));
    }

    [Fact]
    public void A_replaced_entry_is_no_longer_durable()
    {
        var ledger = new WriteLedger(At(4));

        var write = ledger.Submit(Entries(3, 2));
        Assert.Equal(At(2), ledger.Durable);

        ledger.Acknowledge(write);
        Assert.Equal(At(3), ledger.Durable);
    }

    [Fact]
    public void An_older_write_does_not_make_replacing_entries_durable()
    {
        var ledger = new WriteLedger(At(4));
        var old = ledger.Submit(Entries(5, 1, 1, 1));
        var replacement = ledger.Submit(Entries(6, 2));

        ledger.Acknowledge(old);
        Assert.Equal(At(5), ledger.Durable);   // Of its own entries only the first is still in the log.

        ledger.Acknowledge(replacement);
        Assert.Equal(At(6), ledger.Durable);
    }

    [Fact]
    public void A_write_of_the_hard_state_alone_makes_no_entry_durable()
    {
        var ledger = new WriteLedger(At(4));
        ledger.Submit(Entries(5, 1));
        ledger.Submit();
        ledger.Submit(LogSlice.Empty);
        Assert.Equal(At(4), ledger.Durable);

        ledger.Acknowledge(ledger.Last);
        Assert.Equal(At(5), ledger.Durable);
    }

    [Fact]
    public void A_late_acknowledgement_does_not_reduce_the_durable_index()
    {
        var ledger = new WriteLedger(At(4));
        var first = ledger.Submit(Entries(5, 1));
        var second = ledger.Submit(Entries(6, 1));

        ledger.Acknowledge(second);
        ledger.Acknowledge(first);

        Assert.Equal((At(6), true), (ledger.Durable, ledger.IsDurable(second)));
    }

    [Fact]
    public void An_acknowledgement_of_an_unknown_write_breaks_an_invariant() =>
        Assert.Throws<InvariantBrokenException>(() => new WriteLedger(At(4)).Acknowledge(new WriteTicket(1)));

    [Fact]
    public void A_deferred_message_is_ready_when_its_write_is_durable()
    {
        var ledger = new WriteLedger(At(0));
        var (first, second) = (ledger.Submit(), ledger.Submit());
        var (early, late) = (Message(1), Message(2));
        ledger.Defer(first, Ann, early);
        ledger.Defer(second, Ann, late);

        Assert.False(ledger.TryTakeReady(out _, out _));

        ledger.Acknowledge(first);
        Assert.True(ledger.TryTakeReady(out var to, out var message));
        Assert.Equal((Ann, early), (to, message));
        Assert.False(ledger.TryTakeReady(out _, out _));

        ledger.Acknowledge(second);
        Assert.True(ledger.TryTakeReady(out _, out message));
        Assert.Equal(late, message);
    }

    [Fact]
    public void Writes_before_a_compaction_that_empties_the_log_make_no_later_entry_durable()
    {
        var ledger = new WriteLedger(At(0));
        var durable = ledger.Submit(Entries(1, 1, 1, 1, 1, 1));
        ledger.Acknowledge(durable);
        var late = ledger.Submit(Entries(6, 1, 1, 1));

        var compaction = ledger.SubmitCompaction(At(3), keepsEntries: false);
        Assert.Equal(At(0), ledger.Durable);
        ledger.Acknowledge(late);
        Assert.Equal(At(0), ledger.Durable);

        ledger.Acknowledge(compaction);
        Assert.Equal(At(3), ledger.Durable);
    }

    [Fact]
    public void A_dropped_message_is_never_ready()
    {
        var ledger = new WriteLedger(At(0));
        var write = ledger.Submit();
        ledger.Defer(write, Ann, Message(1));

        ledger.DropDeferred();
        ledger.Acknowledge(write);

        Assert.False(ledger.TryTakeReady(out _, out _));
    }

    [Theory]
    [InlineData(41)]
    [InlineData(42)]
    [InlineData(43)]
    public void The_durable_index_agrees_with_a_model_of_the_disk(int seed)
    {
        var random = new Random(seed);
        var ledger = new WriteLedger(At(0));
        var log = new List<long>();       // The ticket of the write that put each entry there.
        var acknowledged = 0L;

        for (var step = 0; step < 2_000; step++)
        {
            if (random.Next(3) == 0 && acknowledged < ledger.Last.Value)
            {
                acknowledged += random.Next(1, (int)(ledger.Last.Value - acknowledged) + 1);
                ledger.Acknowledge(new WriteTicket(acknowledged));
            }
            else
            {
                var from = random.Next(5) == 0 ? random.Next(Math.Max(0, log.Count - 6), log.Count + 1) : log.Count;
                var count = random.Next(4);
                var ticket = ledger.Submit(Entries(from + 1, [.. Enumerable.Repeat(1, count)]));
                if (count > 0)
                {
                    log.RemoveRange(from, log.Count - from);
                    log.AddRange(Enumerable.Repeat(ticket.Value, count));
                }
            }

            var durable = log.FindIndex(ticket => ticket > acknowledged) is var first and >= 0 ? first : log.Count;
            Assert.Equal(At(durable), ledger.Durable);
        }
    }

    [Theory]
    [InlineData(3, 4)]
    [InlineData(4, 3)]
    public void Acceptances_for_one_write_become_one_with_the_latest_index_and_round(int first, int second)
    {
        var ledger = new WriteLedger(At(0));
        var write = ledger.Submit();

        ledger.DeferAccepted(write, Ann, Acceptance(first));
        ledger.DeferAccepted(write, Ann, Acceptance(second));
        ledger.Acknowledge(write);

        Assert.True(ledger.TryTakeReady(out _, out var message));
        Assert.Equal(Acceptance(4), message);
        Assert.False(ledger.TryTakeReady(out _, out _));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_acceptance_is_not_merged_into_one_that_has_left_or_was_dropped(bool wasDropped)
    {
        var ledger = new WriteLedger(At(0));
        var write = ledger.Submit();
        ledger.DeferAccepted(write, Ann, Acceptance(4));
        ledger.Acknowledge(write);
        if (wasDropped) ledger.DropDeferred();
        else Assert.True(ledger.TryTakeReady(out _, out _));

        ledger.DeferAccepted(write, Ann, Acceptance(3));

        Assert.True(ledger.TryTakeReady(out _, out var message));
        Assert.Equal(Acceptance(3), message);
    }

    [Fact]
    public void A_written_term_does_not_vouch_for_entries_that_were_submitted_after_it()
    {
        var ledger = new WriteLedger(At(0));
        var term = ledger.Submit();
        ledger.Submit(Entries(1, 1));
        var last = ledger.Submit(Entries(2, 1));

        ledger.Acknowledge(term);
        Assert.Equal((At(0), 2 * RecordCodec.HeaderBytes), (ledger.Durable, ledger.PendingBytes));

        ledger.Acknowledge(last);
        Assert.Equal((At(2), 0), (ledger.Durable, ledger.PendingBytes));
    }

    private static AppendAccepted Acceptance(int matchedAndRound) => new(
        new MessageHeader(new ClusterId("story"), new GroupName("raft"), new ServerId("sam"), new Term(5)),
        At(matchedAndRound), new ReadRound(matchedAndRound));

    private static VoteReply Message(int term) =>
        new(new MessageHeader(new ClusterId("c"), new GroupName("g"), Ann, new Term(term)), Granted: true);
}
