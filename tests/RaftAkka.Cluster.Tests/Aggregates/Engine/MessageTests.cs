using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class MessageTests : CartTest
{
    public MessageTests() => Start<PayingCart>();

    [Fact]
    public void Notices_in_any_order_and_number_give_each_message_once_in_its_order()
    {
        var items = Enumerable.Range(0, 150).Select(number => $"{number}").ToList();
        items.ForEach(item => Execute(new Give("bob", item)));
        var pending = Pending();

        Notify(pending[^1]);
        Assert.Equal(items, ItemsOf("bob"));
        Notify(pending);

        Assert.Equal([128, 22], Link.Writes[150..]);
    }

    [Fact]
    public void A_failing_message_blocks_only_its_senders_later_ones_and_is_named_while_it_is_pending()
    {
        Array.ForEach(["tea", "bad", "jam"], item => Execute(new Give("bob", item)));
        Execute(new Give("bob", "oil"), id: "cy");

        Notify(Pending());

        Assert.Equal(["tea", "oil"], ItemsOf("bob"));
        Assert.Matches("cart \"bob\" cannot handle the Gift .* IOException: Bad gift", Failing());
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.Cancel, Pending()[0])])));
        Notify(Pending());
        Assert.Equal(["tea", "oil", "jam"], ItemsOf("bob"));
        Assert.Null(Failing());
    }

    [Fact]
    public void A_failed_message_runs_again_only_at_its_own_next_notice_and_with_the_same_key()
    {
        Array.ForEach(["tea", "jam", "oil"], item => Execute(new Give("bob", item, IsMailed: true)));
        Notify(Pending());
        Notify(Pending());

        Do(() => Provider.Calls[0].End.SetException(new IOException("No mail.")));
        Notify(Pending()[1..]);
        Assert.Single(Provider.Calls);

        Notify(Pending()[0]);
        EndCall();

        // The later ones do not wait for their own back-off.
        Assert.Equal(["tea", "tea", "jam"], Provider.Calls.Select(call => call.Item));
        Assert.Equal(2, Provider.Calls.DistinctBy(call => call.Context.IdempotencyKey).Count());
        EndCall();
        Assert.Equal("oil", Provider.Calls[^1].Item);
    }

    [Fact]
    public void A_command_gets_its_turn_between_two_messages()
    {
        Array.ForEach(["tea", "jam"], item => Execute(new Give("bob", item, IsMailed: true)));
        Notify(Pending());
        var command = Send(new Add("oil"), id: "bob");

        EndCall();

        Assert.Equal(2, End(command));
    }

    [Fact]
    public void A_message_that_is_canceled_during_its_handler_has_no_effect()
    {
        Execute(new Give("bob", "tea", IsMailed: true));
        Notify(Pending());

        Journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.Cancel, Pending()[0])])));
        EndCall();

        Assert.Empty(ItemsOf("bob"));
    }

    [Fact]
    public void A_hanging_message_lets_the_other_senders_pass_after_its_limit()
    {
        Execute(new Give("bob", "tea", IsMailed: true));
        Execute(new Give("bob", "jam"), id: "cy");
        Notify(Pending());

        Pass(seconds: 11);

        Assert.Equal(["jam"], ItemsOf("bob"));
        Assert.Contains("has not ended within 10 s", Failing(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_that_blocks_its_thread_does_not_take_the_earlier_ones_with_it()
    {
        var runs = 0;
        Provider.Block = () => Pass(seconds: ++runs < 5 ? 11 : 0);
        Execute(new Give("bob", "tea"));
        Execute(new Stall());

        Notify(Pending());

        Assert.Equal(["tea"], ItemsOf("bob"));
        Assert.Equal(2, runs);
    }

    [Fact]
    public void A_claim_that_finds_messages_looks_only_a_little_beyond_them()
    {
        Execute(new Give("bob", "tea"));
        var now = Journal.Now.UtcTicks;
        var (soon, backOff) = (now + Seconds(0.05).Ticks, Seconds(5).Ticks);

        Assert.Equal((1, soon), ClaimAt(now));
        Assert.Equal((0, soon), ClaimAt(now));
        Assert.Equal((0, now + backOff), ClaimAt(soon));

        (int Count, long Next) ClaimAt(long time)
        {
            var claim = new ClaimReminders("cart/"u8.ToArray(), time, 10, backOff, backOff);
            var claimed = (RemindersClaimed)Journal.Apply(claim with { IgnoresLeaderClock = true });
            return (claimed.Positions.Count, claimed.First);
        }
    }

    [Fact]
    public void A_reminder_runs_only_at_its_own_notice()
    {
        Execute(new Remind("a", "replaced"));
        var late = Pending();
        Execute(new Remind("a", "tea"));
        Execute(new Remind("ab", "jam"));

        Notify(late);
        Assert.Empty(ItemsOf());

        Notify(late[0], Pending()[0]);
        Notify(late);
        Assert.Equal(["tea"], ItemsOf());
    }

    [Fact]
    public void A_reminder_that_an_earlier_one_of_its_round_cancels_does_not_run()
    {
        Execute(new Remind("a", "tea", Cancels: "b"));
        Execute(new Remind("b", "jam"));
        Execute(new Remind("c", "oil"));

        Notify(Pending());

        Assert.Equal(["tea", "oil"], ItemsOf());
        Assert.Equal([2], Link.Writes[3..]);
    }

    [Fact]
    public void Senders_take_turns_and_a_handler_that_awaits_sees_only_stored_state()
    {
        Execute(new Give("bob", "a1"));
        Array.ForEach(["a2", "a3"], item => Execute(new Give("bob", item, IsMailed: true)));
        Array.ForEach(["c1", "c2"], item => Execute(new Give("bob", item, IsMailed: true), id: "cy"));

        Notify(Pending());
        Assert.Equal(["a1"], ItemsOf("bob"));
        for (var call = 0; call < 4; call++) EndCall();

        Assert.Equal(["a1", "c1", "a2", "c2", "a3"], ItemsOf("bob"));
        Assert.Equal([64, 64, 64, 64, 1, 1, 1], Link.Requests.OfType<ReadMessages>().Select(r => r.CountMax));
    }

    [Fact]
    public void Notices_that_arrive_backwards_or_during_a_round_leave_no_message_waiting()
    {
        Array.ForEach(["a", "b", "c", "d"], item => Execute(new Give("bob", item, IsMailed: true)));
        var pending = Pending();

        Notify(pending[0]);
        Notify(pending[3], pending[1]);
        for (var call = 0; call < 4; call++) EndCall();

        Assert.Equal(["a", "b", "c", "d"], ItemsOf("bob"));
    }

    [Theory]
    [InlineData(1, 2), InlineData(2, 3)]
    public void Only_a_message_that_had_a_back_off_takes_all_later_ones_along(int claims, int handled)
    {
        Array.ForEach(["a", "b", "c"], item => Execute(new Give("bob", item, IsMailed: true)));
        for (var claim = 0; claim < claims; claim++, Journal.Now += Seconds(1))
            Journal.Apply(new ClaimReminders("cart/"u8.ToArray(), Journal.Now.UtcTicks, 10, 1, 1));

        Notify(Pending()[0]);
        EndCall();
        EndCall();

        Assert.Equal(handled, Provider.Calls.Count);
    }

    [Theory]
    [InlineData(0, 1), InlineData(1, 0)]
    public void The_notice_of_a_failed_message_counts_beside_a_later_one(int first, int second)
    {
        Execute(new Stall());
        Execute(new Give("bob", "tea"));
        var pending = Pending();
        Provider.Block = () => throw new IOException("Not yet.");
        Notify(pending);
        Assert.NotNull(Services.Warnings.FindRecent(LogId.AggregateMessageFailed));

        Provider.Block = () => { };
        Notify(pending[first], pending[second]);

        Assert.Equal(["tea"], ItemsOf("bob"));
        Assert.False(Services.Attempts.AwaitsRetry(new(pending[0].Token, pending[0].Due)));
    }

    [Fact]
    public void A_message_gets_its_turn_between_two_commands()
    {
        Execute(new Give("bob", "tea"));
        Do(() => _ = (Send(new Pay("jam"), id: "bob"), Send(new Add("oil"), id: "bob")));
        Notify(Pending());

        EndCall();

        Assert.Equal(["jam", "tea", "oil"], ItemsOf("bob"));
    }

    [Fact]
    public void A_message_whose_write_fails_waits_for_its_next_notice()
    {
        Execute(new Give("bob", "tea"));
        Journal.NextFailure = new CommandNotAppliedException("No leader.");

        Notify(Pending());
        Assert.Empty(ItemsOf("bob"));
        Notify(Pending());

        Assert.Equal(["tea"], ItemsOf("bob"));
    }

    [Fact]
    public void An_unreadable_message_is_named_and_stays_pending()
    {
        Execute(new Give("bob", "tea"));
        var odd = Pending()[0] with { Message = [99, 0] };   // No serializer has that id.
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.Schedule, odd)])));

        Notify(Pending());

        Assert.Empty(ItemsOf("bob"));
        Assert.Matches("cannot handle the message with .* cannot read it", Failing());
    }

    [Fact]
    public void A_late_notice_holds_back_no_other_sender_and_the_senders_keep_their_places()
    {
        Execute(new Give("bob", "a"));
        var late = Pending();
        Notify(late);
        Array.ForEach(["c", "d", "e"], id => Execute(new Give("bob", id, IsMailed: true), id: id));

        Notify([.. late, .. Pending()]);
        for (var call = 0; call < 3; call++) EndCall();

        Assert.Equal(["a", "c", "d", "e"], ItemsOf("bob"));
    }

    [Fact]
    public void An_aggregate_notes_a_limited_number_of_senders()
    {
        var senders = new SenderQueue();

        for (var key = 0; key <= SenderQueue.SendersMax; key++)
            senders.Add(DueSender.Of(new("ann", $"{key}", Token: 1, Due: 1), now: default));

        Assert.Equal(SenderQueue.SendersMax, senders.Take(int.MaxValue).Count);
    }

    private string? Failing() => End(Services.FailingMessages.FindPendingAsync(default));
}
