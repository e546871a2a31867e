using RaftAkka.Client;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>An erase among running handlers, in virtual time.</summary>
public sealed class EraseRuleTests : BankTest
{
    public EraseRuleTests() => Journal.Apply(new AdoptCatalog());

    [Fact]
    public void Sent_messages_outlast_an_outage_and_the_erase_of_their_sender()
    {
        Check = _ => Fail();
        Pay("ann", ["bob"], credits: 3, isChecked: true);
        Pass(seconds: 1);

        Assert.InRange(Erase("ann"), 0, 0.05);
        Check = _ => Task.CompletedTask;
        Pass(seconds: 20);

        Assert.Equal((0, 3), (EventsOf("ann"), EventsOf("bob")));
        Assert.All(Checks, check => Assert.Equal("ann", check.Context.SenderId));
    }

    [Fact]
    public void An_erase_waits_for_the_messages_to_its_id()
    {
        Check = _ => DelayAsync(seconds: 9);
        Pay("ann", ["bob"], credits: 3, isChecked: true);

        Assert.InRange(Erase("bob"), 27, 28);

        Assert.Equal((3, 0), (Checks.Count, EventsOf("bob")));
    }

    [Fact]
    public void Behind_a_failing_message_it_fails_after_its_timeout_and_removes_nothing()
    {
        Check = _ => Fail();
        Execute("bob", new Deposit(1));
        Execute("bob", new StartInterest());
        Pay("ann", ["bob"], isChecked: true);
        var start = Now;

        var refusal = Assert.Throws<CommandNotAppliedException>(() => Erase("bob"));

        Assert.InRange((Now - start).TotalSeconds, 30, 30.1);
        Assert.Matches(
            @"'\$from/account-ann/\S+' to 'account/bob' keeps failing.*erase --force account-bob`",
            refusal.Message);
        Assert.Equal((1, 2), (EventsOf("bob"), Pending("bob").Count));
    }

    [Fact]
    public void Without_the_option_it_drops_the_message_in_its_handler_which_then_stores_nothing()
    {
        Options.FailEraseIfMessagesPending = false;
        Check = _ => DelayAsync(seconds: 9);
        Pay("ann", ["bob"], credits: 2, isChecked: true);
        Pass(seconds: 1);

        Assert.InRange(Erase("bob"), 0, 0.05);
        Pass(seconds: 30);

        Assert.Equal((1, 0, 0), (Checks.Count, EventsOf("bob"), Pending().Count));
    }

    [Fact]
    public void A_transfer_at_any_moment_of_its_senders_erase_arrives_or_is_refused()
    {
        var (home, standIn, paid) = (Home, Start(), 0);
        for (var step = 0; step < 40; step++)
        {
            var (id, delay, instance) = ($"id {step}", step / 2 / 1000.0, step % 2 == 0 ? home : standIn);
            Execute(id, new Deposit(1));

            var failure = End(async () =>
            {
                var erase = EraseLaterAsync(id, seconds: 0.01);
                await DelayAsync(delay);
                var transfer =
                    await Record.ExceptionAsync(() => instance.ExecuteHereAsync(id, new Transfer(["bob"])));
                await erase;
                return transfer;
            });

            if (failure is null) paid++;
        }

        Pass(seconds: 10);
        Assert.InRange(paid, 1, 39);
        Assert.Equal(paid, EventsOf("bob"));
    }

    [Fact]
    public void A_reminder_at_any_moment_of_the_erase_does_not_come_again()
    {
        for (var step = 0; step < 20; step++)
        {
            Execute($"id {step}", new StartInterest());
            Pass(seconds: 0.495 - (Clock.GetUtcNow().Millisecond % 500 / 1000.0) + (step / 1000.0));

            Assert.InRange(Erase($"id {step}"), 0, 0.05);
            Pass(seconds: 0.1);

            Assert.Empty(Pending());
        }
    }

    [Fact]
    public void A_handler_erases_its_own_id_with_its_decision_and_runs_once()
    {
        Check = context => Home.EraseAsync(context.Id);
        Execute("bob", new Deposit(1));
        Execute("bob", new StartInterest());
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 0.1);

        Assert.Single(Commands.OfType<StoreAndErase>());
        Assert.Equal((1, 0, 0), (Checks.Count, EventsOf("bob"), Pending().Count));
    }

    [Fact]
    public void A_handler_that_fails_after_its_own_erase_has_erased_nothing()
    {
        Check = async context =>
        {
            await Home.EraseAsync(context.Id);
            await Fail();
        };
        Execute("bob", new Deposit(1));
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 1);

        Assert.Equal((1, 1), (EventsOf("bob"), Pending().Count));
    }

    [Fact]
    public void An_erase_that_its_handler_does_not_await_follows_the_decision()
    {
        Check = context =>
        {
            _ = Home.EraseAsync(context.Id);
            return Task.CompletedTask;
        };
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 1);

        Assert.Equal((1, 0, 0), (Checks.Count, EventsOf("bob"), Pending().Count));
    }

    [Fact]
    public void A_handler_erases_the_sender_of_its_message_and_stores_its_decision()
    {
        Check = _ => Home.EraseAsync("ann");
        Pay("ann", ["bob"], credits: 2, isChecked: true);

        Pass(seconds: 1);

        Assert.Equal((2, 0, 2), (Checks.Count, EventsOf("ann"), EventsOf("bob")));
    }

    [Fact]
    public void Two_handlers_that_erase_each_other_fail_and_lose_nothing()
    {
        Check = async context =>
        {
            await DelayAsync(seconds: 1);
            await Home.EraseAsync(context.Id == "ann" ? "bob" : "ann");
        };
        Operate(messages => messages.PauseAsync());
        Pay("ann", ["bob"], isChecked: true);
        Pay("bob", ["ann"], isChecked: true);
        Operate(messages => messages.ResumeAsync());

        Pass(seconds: 12);

        Assert.Equal((2, 2), (EventsOf("ann"), EventsOf("bob")));
        Assert.All(List(), message => Assert.Equal(1, message.Failures));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_failure_of_the_command_says_whether_it_may_have_taken_effect(bool isUnknown)
    {
        Exception failure = isUnknown ? new OutcomeUnknownException("") : new CommandNotAppliedException("");
        FailureOf = command => command is EraseWithRecipients ? failure : null;

        Assert.Same(failure, Record.Exception(() => Erase("ann")));
    }

    [Fact]
    public void A_failure_after_the_first_step_is_an_unknown_outcome()
    {
        Execute("ann", new Deposit(1));
        FailureOf = step => step is ContinueErasing ? new CommandNotAppliedException("No leader.") : null;

        Assert.Throws<OutcomeUnknownException>(() => Erase("ann"));
    }

    private async Task EraseLaterAsync(string id, double seconds)
    {
        await DelayAsync(seconds);
        await Home.EraseAsync(id);
    }
}
