using RaftAkka.Cluster.Aggregates;
using Xunit;

namespace Shop.Tests;

public sealed class OrderTests
{
    private static readonly Place Gift = new(10, TimeSpan.FromMinutes(15), new("ann", ["apple"], "A gift"));

    private readonly AggregateTest<OrderState> _order = new(() => new Order(), "apples");

    [Fact]
    public async Task A_payment_cancels_the_deadline_and_tells_the_customer()
    {
        await _order.ExecuteAsync(Gift);

        await _order.ExecuteAsync(new Pay());

        Assert.Equal([new Paid(10)], _order.Events);
        Assert.Equal([("ann", new OrderPaid("apples", 10))], _order.Messages);
        Assert.Empty(_order.Reminders);
    }

    [Fact]
    public async Task An_expired_order_cannot_be_paid()
    {
        await _order.ExecuteAsync(Gift);

        await _order.FireReminderAsync(Order.Deadline);

        Assert.Equal("expired", await RefusalOfAsync(new Pay()));
    }

    [Fact]
    public async Task A_repeated_command_changes_nothing_and_another_order_is_refused()
    {
        _order.Given(new Placed(10) { Details = new("ann", ["apple"], "A gift") }, new Paid(10));

        Assert.Equal(OrderStatus.Paid, (await _order.ExecuteAsync(Gift)).Status);
        await _order.ExecuteAsync(new Pay());
        Assert.Empty(_order.Events);

        Assert.Equal("exists", await RefusalOfAsync(Gift with { Amount = 99 }));
        Assert.Equal("exists", await RefusalOfAsync(Gift with { Details = null }));
    }

    private async Task<string?> RefusalOfAsync(ICommand<OrderState> command) =>
        (await Assert.ThrowsAsync<AggregateCallException>(() => _order.ExecuteAsync(command))).Code;
}
