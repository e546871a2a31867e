using Akka.Actor;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence;
using RaftAkka.TestKit;
using RaftAkka.Views;
using Xunit;

namespace Shop.Tests;

public sealed class OrderTests : JournalTest
{
    private static readonly TimeSpan PayWithin = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly OrderDetails Gift = new("ann", ["apple", "pear"], "A gift");

    private readonly JournalTestKit _kit;
    private readonly IActorRef _orders;
    private readonly IActorRef _customers;

    public OrderTests()
    {
        _kit = JournalTestKit.Get(Sys);
        _orders = TestRegion.Start(Sys, Order.Region, Order.Create, Order.Extractor);
        var mailer = new Mailer(NullLogger<Mailer>.Instance);
        _customers = TestRegion.Start(
            Sys, Customer.Region, id => Props.Create(() => new Customer(id, mailer)), Customer.Extractor);
    }

    [Fact]
    public async Task An_unpaid_order_expires_and_a_paid_one_reaches_its_customer()
    {
        await PlaceAsync("apples");
        await PlaceAsync("books");
        await AskAsync(new Pay("books"));

        await _kit.RunRemindersAsync(PayWithin);

        Assert.Equal(OrderStatus.Expired, (await AskAsync(new Pay("apples"))).Status);
        Assert.Equal(OrderStatus.Paid, await _orders.AskEntityAsync<object>(new GetStatus("books"), Timeout));
        Assert.Equal(
            new CustomerState(PaidOrders: 1, Spent: 10),
            await _customers.AskEntityAsync<CustomerState>(new GetCustomer("ann"), Timeout));
    }

    [Fact]
    public async Task A_repeated_command_changes_nothing_even_after_a_restart()
    {
        await PlaceAsync("apples");
        await AskAsync(new Pay("apples"));
        await _kit.RunRemindersAsync();

        TestRegion.Passivate(_orders, "apples");
        var state = await PlaceAsync("apples");

        Assert.Equal(OrderStatus.Paid, state.Status);
        Assert.True(Gift.IsLike(state.Details));
        var other = new Place("apples", 99, PayWithin, Gift);
        var refusal = await Assert.ThrowsAsync<EntityException>(() => AskAsync(other));
        Assert.Equal(EntityFailure.Refused, refusal.Failure);
    }

    [Fact]
    public async Task An_order_whose_deadline_the_journal_rejects_is_not_placed()
    {
        var tooLate = new Place("apples", 10, PayWithin: TimeSpan.FromDays(100_000));

        // The filter expects the entity's error, and keeps it out of the log.
        await EventFilter.Error(contains: "out of range").ExpectOneAsync(Timeout, async () =>
        {
            var failure = await Assert.ThrowsAsync<EntityException>(() => AskAsync(tooLate));
            Assert.Equal(EntityFailure.Rejected, failure.Failure);
        });

        Assert.Equal(OrderStatus.Unknown, (await AskAsync(new GetState("apples"))).Status);
    }

    [Fact]
    public async Task The_list_begins_with_the_newest_order_and_filters_by_status()
    {
        var lists = StartList();
        await PlaceAsync("apples");
        await PlaceAsync("books");
        await AskAsync(new Pay("apples"));
        await _kit.RunRemindersAsync();

        await _kit.RunViewAsync("orders");

        await using var list = lists.CreateDbContext();
        Assert.Equal(["books", "apples"], (await list.NewestAsync(null, page: 0)).Rows.Select(row => row.Id));
        Assert.Equal("apples", Assert.Single((await list.NewestAsync(OrderStatus.Paid, page: 0)).Rows).Id);
    }

    [Fact]
    public async Task An_erased_order_is_unknown_and_leaves_the_list()
    {
        var lists = StartList();
        await PlaceAsync("apples");
        await PlaceAsync("books");
        await _kit.RunViewAsync("orders");

        await RaftPersistence.Get(Sys).EraseAsync(Order.IdPrefix + "apples");
        await _kit.RunViewAsync("orders");

        Assert.Equal(OrderStatus.Unknown, (await AskAsync(new GetState("apples"))).Status);
        await using var list = lists.CreateDbContext();
        Assert.Equal(["books"], await list.IdsOfCustomerAsync("ann"));
    }

    private IDbContextFactory<OrderList> StartList() => RaftViews.Get(Sys).Start<OrderList, OrderListHandler>(
        "orders", "views", new ViewOptions { IdPrefixes = [Order.IdPrefix] });

    private Task<OrderState> PlaceAsync(string id) => AskAsync(new Place(id, 10, PayWithin, Gift));

    private Task<OrderState> AskAsync(OrderCommand command) =>
        _orders.AskEntityAsync<OrderState>(command, Timeout);
}
