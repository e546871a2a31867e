using Akka.Actor;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.TestKit;
using Xunit;

namespace Counting;

/// <summary>The README's aggregate, and the entities of the manual.</summary>
[Needs(Need.RealTime)]
public sealed class AccountTests() : Akka.TestKit.Xunit2.TestKit(JournalTestKit.Config()), IFraudCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_counter_answers_with_its_new_total()
    {
        var counter = new AggregateTest<Total>(() => new Counter()).Given(new Added(2));

        Assert.Equal(new Total(5), await counter.ExecuteAsync(new Add(3)));
    }

    [Fact]
    public async Task An_account_answers_with_its_new_balance()
    {
        var ann = Sys.ActorOf(Props.Create(() => new Account("ann", this)));
        var bea = Sys.ActorOf(Props.Create(() => new AccountWithFees("bea")));

        Assert.Equal(70, await ann.Ask<int>(new Withdraw("ann", 30), Timeout));
        Assert.Equal(68, await bea.Ask<int>(new WithdrawWithFee("bea", 30, Fee: 2), Timeout));
    }

    Task<bool> IFraudCheck.AllowsAsync(Withdraw withdraw) => Task.FromResult(true);
}
