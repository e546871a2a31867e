using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

public sealed class EraseWaitTests : BankTest
{
    [Theory]
    [InlineData("ann"), InlineData("bob")]
    public void An_erase_lets_slow_messages_from_and_to_its_id_arrive(string erased)
    {
        Check = _ => DelayAsync(seconds: 9);
        Pay("ann", ["bob"], credits: 3, isChecked: true);

        var (dropped, seconds) = Erase(erased);

        Assert.Null(dropped);
        Assert.InRange(seconds, 27, 28);
        Assert.Equal(3, Checks.Count);
    }

    [Fact]
    public void An_erase_waits_for_the_refund_that_its_message_causes()
    {
        Pay("ann", [Account.Picky]);

        Assert.Null(Erase("ann").Dropped);

        Assert.Empty(Pending());
    }

    [Fact]
    public void An_erase_waits_at_most_the_timeout_of_a_call_and_names_what_it_drops()
    {
        Check = _ => DelayAsync(seconds: 9);
        Pay("ann", ["bob"], credits: 4, isChecked: true);

        var (dropped, seconds) = Erase("ann");

        Assert.InRange(seconds, 30, 30.1);
        Assert.Matches(
            @"drops 1 pending message: '\$from/account-ann/r0+2\.0003' to 'account/bob'\.$", dropped);
    }

    [Theory]
    [InlineData("ann"), InlineData("bob")]
    public void An_erase_waits_only_seconds_for_a_failing_message(string erased)
    {
        Check = _ => Fail();
        Pay("ann", ["bob"], credits: 2, isChecked: true);

        var (dropped, seconds) = Erase(erased);

        Assert.InRange(seconds, 7, 9);
        Assert.Contains("drops 2 pending messages", dropped, StringComparison.Ordinal);
        Assert.Empty(Pending());
    }

    [Fact]
    public void A_failing_message_does_not_end_the_wait_for_a_slow_one()
    {
        Check = context => context.Id == "bob" ? Fail() : DelayAsync(seconds: 6);
        Pay("ann", ["bob", "cy", "cy"], isChecked: true);

        var (dropped, seconds) = Erase("ann");

        Assert.InRange(seconds, 12, 14);
        Assert.Matches("drops 1 pending message: .* to 'account/bob'", dropped);
    }

    [Fact]
    public void An_erase_retries_a_message_whose_next_attempt_is_minutes_away()
    {
        Check = _ => Fail();
        Pay("ann", ["bob"], credits: 2, isChecked: true);
        Pass(seconds: 160);
        Check = _ => Task.CompletedTask;

        var (dropped, seconds) = Erase("ann");

        Assert.Null(dropped);
        Assert.InRange(seconds, 1, 2);
    }

    [Fact]
    public void With_the_option_repeated_erases_use_up_no_attempts()
    {
        Options.FailEraseIfMessagesPending = true;
        Check = _ => Fail();
        Pay("ann", ["bob"], isChecked: true);

        for (var erase = 0; erase < 3; erase++) Assert.Throws<CommandNotAppliedException>(() => Erase("ann"));

        Assert.Equal(3, Checks.Count);
        Assert.InRange((Checks[1].Time - Checks[0].Time).TotalSeconds, 3.3, 6.8);
        Assert.InRange((Checks[2].Time - Checks[1].Time).TotalSeconds, 6.6, 13.5);
    }

    [Fact]
    public void With_the_option_an_erase_does_not_cancel_a_retry_that_waits_for_a_busy_recipient()
    {
        Options.FailEraseIfMessagesPending = true;
        Check = _ => Checks.Count == 1 ? Fail() : DelayAsync(seconds: Checks.Count == 2 ? 8 : 0.01);
        Pay("ann", ["bob"], isChecked: true);
        Pay("cy", ["bob"], isChecked: true);
        Pass(seconds: 5.5);

        Assert.InRange(Erase("ann").Seconds, 2, 3);
    }

    [Fact]
    public void With_the_option_a_credit_at_any_moment_of_a_failed_erase_costs_no_reminder()
    {
        Options.FailEraseIfMessagesPending = true;
        Check = _ => Fail();
        var (home, refusals) = (Home, 0);
        for (var millisecond = 0; millisecond < 20; millisecond++)
        {
            var (id, delay) = ($"id {millisecond:00}", millisecond / 1000.0);
            Execute("ann", new Deposit(1));
            Execute(id, new StartInterest());

            var refusal = End(async () =>
            {
                var erase = Record.ExceptionAsync(async () =>
                {
                    await DelayAsync(seconds: 0.005);
                    await home.EraseAsync(id);
                });
                await DelayAsync(delay);
                await home.ExecuteAsync("ann", new Transfer([id], IsChecked: true));
                return await erase;
            });

            Assert.Equal(refusal is not null, Pending(id).Exists(one => one.Key == "interest"));
            if (refusal is not null) refusals++;
        }

        Assert.InRange(refusals, 1, 19);
    }

    [Fact]
    public void A_handler_that_fails_after_it_has_erased_its_sender_is_warned_of_its_message()
    {
        Check = async _ =>
        {
            await Home.EraseAsync("ann");
            await Fail();
        };
        Pay("ann", ["janitor"], isChecked: true);

        Pass(seconds: 0.1);

        Assert.Matches("is not repeated", Home.Services.Warnings.FindRecent(LogId.EraseDropsMessages));
    }

    [Fact]
    public void An_erase_does_not_wait_for_a_reminder_and_cancels_it()
    {
        Execute("ann", new StartInterest());

        Assert.InRange(Erase("ann").Seconds, 0, 0.05);

        Assert.Empty(Pending());
    }

    [Fact]
    public void With_the_option_an_erase_fails_removes_nothing_and_says_how_to_force_it()
    {
        Options.FailEraseIfMessagesPending = true;
        Check = _ => Fail();
        Execute("ann", new StartInterest());
        Pay("ann", ["bob"], isChecked: true);
        Pay("cy", ["ann"], isChecked: true);

        var refusal = Assert.Throws<CommandNotAppliedException>(() => Erase("ann"));

        Assert.IsType<MessagesPendingException>(refusal.InnerException);
        Assert.Matches(
            "removed nothing.* 2 pending messages.*'raftakka-journal erase'.* \"account/ann\"",
            refusal.Message);
        Assert.Equal(3, Pending().Count);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_handler_erases_its_own_id_at_once_and_its_own_message_is_no_loss(bool hasOption)
    {
        Options.FailEraseIfMessagesPending = hasOption;
        var dropped = "not erased";
        Check = async context => dropped = await Home.EraseAsync(context.Id);
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 0.1);

        Assert.Null(dropped);
        Assert.Empty(Pending());
        Assert.Single(Checks);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_handler_erases_the_sender_of_its_message_and_is_warned_of_its_decision(bool hasOption)
    {
        Options.FailEraseIfMessagesPending = hasOption;
        var dropped = "not erased";
        Check = async _ => dropped = await Home.EraseAsync("ann");
        Pay("ann", ["janitor"], isChecked: true);

        Pass(seconds: 0.1);

        Assert.Null(dropped);
        Assert.Empty(Pending());
        Assert.Matches(
            "decision is then not stored", Home.Services.Warnings.FindRecent(LogId.EraseDropsMessages));
    }

    [Fact]
    public void With_the_option_a_handler_learns_that_the_next_message_of_its_sender_waits_for_it()
    {
        Options.FailEraseIfMessagesPending = true;
        Check = context => Home.EraseAsync(context.Id);
        Pay("ann", ["bob"], credits: 2, isChecked: true);

        Pass(seconds: 0.1);

        Assert.Matches(
            "no retry can succeed. Let that handler schedule a reminder",
            Home.Services.Warnings.FindRecent(LogId.AggregateMessageFailed));
    }

    [Fact]
    public void A_credit_at_any_moment_of_an_erase_is_refunded()
    {
        var home = Home;
        for (var millisecond = 0; millisecond < 40; millisecond++)
        {
            var (sender, delay) = ($"sender {millisecond}", millisecond / 1000.0);
            Execute(sender, new Deposit(1));

            var dropped = End(async () =>
            {
                var erase = EraseLaterAsync(seconds: 0.02);
                await DelayAsync(delay);
                await home.ExecuteAsync(sender, new Transfer([Account.Picky]));
                return await erase;
            });
            Pass(seconds: 0.1);

            Assert.Null(dropped);
            Execute(sender, new Transfer(["ann"]));   // It is refused without the refund.
        }

        async Task<string?> EraseLaterAsync(double seconds)
        {
            await DelayAsync(seconds);
            return await home.EraseAsync(Account.Picky);
        }
    }

    [Fact]
    public void A_handler_that_erases_another_id_does_not_wait_for_the_messages_that_it_blocks()
    {
        string? dropped = null;
        Execute("cy", new Deposit(1));
        Check = async _ =>
        {
            await Home.ExecuteAsync("cy", new Transfer(["bob"]));
            dropped = await Home.EraseAsync("cy");
        };
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 2);

        Assert.Matches("drops 1 pending message: .* to 'account/bob'", dropped);
    }

    [Fact]
    public void A_handler_that_erases_another_id_keeps_half_of_its_time()
    {
        TimeSpan? end = null;
        Check = async context =>
        {
            if (context.Id == "slow") await DelayAsync(seconds: 9);
            else if (await Home.EraseAsync("slow") is not null) end = Now;
        };
        Pay("ann", ["bob", "slow"], isChecked: true);

        Pass(seconds: 6);

        Assert.InRange(end.GetValueOrDefault().TotalSeconds, 5, 5.3);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void An_erase_that_may_not_list_the_messages_does_not_wait_and_warns(bool hasOption)
    {
        Options.FailEraseIfMessagesPending = hasOption;
        RefusesLists = true;
        Check = _ => DelayAsync(seconds: 9);
        Pay("ann", ["bob"], isChecked: true);

        var (dropped, seconds) = Erase("ann");

        Assert.InRange(seconds, 0, 0.05);
        Assert.Contains("cannot be listed", dropped, StringComparison.Ordinal);
    }

    private (string? Dropped, double Seconds) Erase(string id)
    {
        var (home, start) = (Home, Now);
        return (End(() => home.EraseAsync(id)), (Now - start).TotalSeconds);
    }
}
