using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.TestKit;
using RaftAkka.Views;
using Xunit;

namespace Shop.Tests;

/// <summary>Each test has a real journal in a temporary folder, and a clock that only it moves.</summary>
public sealed class OrderTests : TestKit
{
    private static readonly TimeSpan PayWithin = TimeSpan.FromMinutes(15);

    private readonly TestProbe _customer;
    private readonly TestProbe _region;

    public OrderTests() : base(JournalTestKit.Config().WithFallback("akka.test.single-expect-default = 60s"))
    {
        _customer = CreateTestProbe();

        // This probe takes the place of the shard region, so it gets the reminders.
        _region = CreateTestProbe();
        RaftReminders.Get(Sys).RegisterEntities(Order.Region, _region);
    }

    [Fact]
    public async Task An_unpaid_order_expires()
    {
        var order = PlaceOrder("apples");

        await JournalTestKit.Get(Sys).AdvanceAsync(PayWithin);
        order.Tell(_region.ExpectMsg<Reminder>());

        _customer.Send(order, new Pay("apples"));
        _customer.ExpectMsg(new OrderState(OrderStatus.Expired, 10));
    }

    [Fact]
    public async Task A_payment_cancels_the_reminder()
    {
        PayOrder(PlaceOrder("apples"), "apples");

        await JournalTestKit.Get(Sys).AdvanceAsync(PayWithin);

        Assert.False(_region.HasMessages);
    }

    [Fact]
    public void A_repeated_command_changes_nothing_even_after_a_restart()
    {
        var order = PlaceOrder("apples");
        PayOrder(order, "apples");
        Watch(order);
        Sys.Stop(order);
        ExpectTerminated(order);

        _customer.Send(Sys.ActorOf(Order.Create("apples")), new Place("apples", 10, PayWithin));

        _customer.ExpectMsg(new OrderState(OrderStatus.Paid, 10));
    }

    [Fact]
    public async Task The_list_begins_with_the_newest_order_and_filters_by_status()
    {
        var lists = StartList();
        PayOrder(PlaceOrder("apples"), "apples");
        PlaceOrder("books");

        await JournalTestKit.Get(Sys).RunViewAsync("orders");

        await using var list = lists.CreateDbContext();
        Assert.Equal(["books", "apples"], (await list.NewestAsync(null, page: 0)).Select(row => row.Id));
        Assert.Equal("apples", Assert.Single(await list.NewestAsync(OrderStatus.Paid, page: 0)).Id);
    }

    [Fact]
    public async Task An_erased_order_leaves_the_list()
    {
        var lists = StartList();
        PlaceOrder("books");
        await PlaceOrder("apples").GracefulStop(TimeSpan.FromMinutes(1));
        await JournalTestKit.Get(Sys).RunViewAsync("orders");

        await RaftPersistence.Get(Sys).EraseAsync(Order.IdPrefix + "apples");
        await JournalTestKit.Get(Sys).RunViewAsync("orders");

        await using var list = lists.CreateDbContext();
        Assert.Equal("books", Assert.Single(await list.NewestAsync(null, page: 0)).Id);
    }

    private IDbContextFactory<OrderList> StartList() => RaftViews.Get(Sys).Start<OrderList, OrderListHandler>(
        "orders", "views", new ViewOptions { IdPrefixes = [Order.IdPrefix] });

    private IActorRef PlaceOrder(string id)
    {
        var order = Sys.ActorOf(Order.Create(id));
        _customer.Send(order, new Place(id, 10, PayWithin));
        _customer.ExpectMsg(new OrderState(OrderStatus.Open, 10));
        return order;
    }

    private void PayOrder(IActorRef order, string id)
    {
        _customer.Send(order, new Pay(id));
        _customer.ExpectMsg(new OrderState(OrderStatus.Paid, 10));
    }
}
