using Akka.Actor;
using Akka.Actor.Setup;
using RaftAkka.Cluster.Entities;
using RaftAkka.TestKit;
using RaftAkka.Typed;
using Xunit;

namespace Shop.Tests;

[Needs(Need.RealTime)]
public sealed class OrderTests : Akka.TestKit.Xunit2.TestKit
{
    private static readonly TimeSpan PayWithin = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly OrderDetails Gift = new("ann", ["apple", "pear"], "A gift");

    private readonly JournalTestKit _kit;
    private readonly IActorRef _orders;
    private readonly IActorRef _customers;

    public OrderTests() : base(Setup())
    {
        _kit = JournalTestKit.Get(Sys);
        _orders = TestRegion.Start(Sys, Order.Region, Order.Create, Order.Extractor);
        var mailer = new SilentMailer();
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

    private static ActorSystemSetup Setup()
    {
        var config = JournalTestKit.Config().WithFallback("akka.loglevel = WARNING");
        return new TypedValueOptions(typeof(Order).Assembly).ToSetup()
            .And(BootstrapSetup.Create().WithConfig(config));
    }

    private Task<OrderState> PlaceAsync(string id) => AskAsync(new Place(id, 10, PayWithin, Gift));

    private Task<OrderState> AskAsync(OrderCommand command) =>
        _orders.AskEntityAsync<OrderState>(command, Timeout);

    private sealed class SilentMailer : IMailer
    {
        public Task SendReceiptAsync(string customer, int amount) => Task.CompletedTask;
    }
}
