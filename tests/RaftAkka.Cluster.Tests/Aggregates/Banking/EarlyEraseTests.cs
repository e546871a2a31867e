using RaftAkka.Client;
using RaftAkka.Persistence.Erasing;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>An erase before the journal has adopted feature level 7.</summary>
public sealed class EarlyEraseTests : BankTest
{
    public EarlyEraseTests() => Journal.LevelOfMembers = 6;

    [Theory, InlineData("ann"), InlineData("bob")]
    public void An_erase_waits_for_the_messages_from_and_to_its_id(string erased)
    {
        Check = _ => DelayAsync(seconds: 2);
        Pay("ann", ["bob"], credits: 2, isChecked: true);

        Assert.InRange(Erase(erased), 4, 4.6);

        Assert.Single(Commands.OfType<EraseId>());
        Assert.Equal((2, 0), (Checks.Count, EventsOf(erased)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void No_option_lets_it_drop_a_sent_message(bool fails)
    {
        Options.FailEraseIfMessagesPending = fails;
        Check = _ => Fail();
        Pay("ann", ["bob"], isChecked: true);

        Assert.Throws<CommandNotAppliedException>(() => Erase("ann"));

        Assert.Equal((2, 1), (EventsOf("ann"), Pending().Count));
    }

    [Fact]
    public void Without_the_option_it_drops_the_messages_to_its_id()
    {
        Options.FailEraseIfMessagesPending = false;
        Check = _ => Fail();
        Pay("ann", ["bob"], isChecked: true);

        Erase("bob");

        Assert.Empty(Pending());
    }

    [Fact]
    public void A_role_that_cannot_see_the_sent_messages_erases_no_aggregate()
    {
        RefusesLists = true;
        Execute("ann", new Deposit(1));

        var refusal = Assert.Throws<CommandNotAppliedException>(() => Erase("ann"));

        Assert.Contains("not limited to some ids", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1, EventsOf("ann"));
    }

    [Fact]
    public void A_handler_erases_its_own_id_and_runs_once()
    {
        Check = context => Home.EraseAsync(context.Id);
        Execute("bob", new Deposit(1));
        Pay("ann", ["bob"], isChecked: true);

        Pass(seconds: 0.1);

        Assert.Equal((1, 0, 0), (Checks.Count, EventsOf("bob"), Pending().Count));
    }
}
