using RaftAkka.Cluster.Aggregates;
using Xunit;

namespace Wallets;

public sealed class BankAccountTests
{
    [Fact]
    public async Task A_transfer_books_its_amount_and_sends_the_credit()
    {
        var ann = new AggregateTest<Funds>(() => new BankAccount(), "ann")
            .Given(new AccountOpened(), new Booked(100));

        await ann.ExecuteAsync(new Transfer("bob", 30));

        Assert.Equal([new Booked(-30)], ann.Events);
        Assert.Equal([("bob", new Credit("ann", 30))], ann.Messages);
        Assert.Equal(70, ann.State.Value);
    }

    [Fact]
    public async Task An_erased_account_passes_money_on_and_stores_nothing()
    {
        var ann = new AggregateTest<Funds>(() => new BankAccount(), "ann")
            .Given(new AccountOpened()).GivenErase();

        await ann.DeliverAsync(new Credit("bob", 30));
        Assert.Equal([("bob", new Refund(30))], ann.Messages);

        await ann.DeliverAsync(new Refund(20));
        Assert.Equal([(BankAccount.Unclaimed, new Refund(20))], ann.Messages);
        Assert.True(ann.IsErased);
    }
}
