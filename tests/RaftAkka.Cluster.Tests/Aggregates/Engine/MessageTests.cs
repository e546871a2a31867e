using RaftAkka.Persistence.Reminders;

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
        var claim = new ClaimReminders("cart/"u8.ToArray(), now, 10, Seconds(5).Ticks, Seconds(5).Ticks);

        var (busy, quiet) = ((RemindersClaimed)Journal.Apply(claim), (RemindersClaimed)Journal.Apply(claim));

        Assert.Equal((1, now + Seconds(0.05).Ticks), (busy.Positions.Count, busy.First));
        Assert.Equal((0, now + Seconds(5).Ticks), (quiet.Positions.Count, quiet.First));
    }

    private string? Failing() => End(Services.FailingMessages.FindPendingAsync(default));
}
