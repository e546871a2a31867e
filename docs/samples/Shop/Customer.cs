using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;

namespace Shop;

public abstract record CustomerCommand(string Id);
public sealed record GetCustomer(string Id) : CustomerCommand(Id);

// An order stores this message with its payment. So no crash loses it, and the customer handles it once.
public sealed record OrderPaid(int Amount);

public abstract record CustomerEvent;
public sealed record Bought(int Amount) : CustomerEvent;

public sealed record CustomerState(int PaidOrders, long Spent);

public interface IMailer
{
    Task SendReceiptAsync(string customer, int amount);
}

/// <summary>Adds up what a customer has paid.</summary>
public sealed class Customer : PersistentEntity<CustomerState>
{
    public const string Region = "customers";
    public const string IdPrefix = "customer-";

    public Customer(string id, IMailer mailer)
        : base(IdPrefix + id, new CustomerState(PaidOrders: 0, Spent: 0))
    {
        Command<GetCustomer>(_ => Answer(State));

        // If this throws or is interrupted, the message comes again. So a mail can go out twice.
        Reminded<OrderPaid>(async paid =>
        {
            await mailer.SendReceiptAsync(id, paid.Amount);
            Store(new Bought(paid.Amount));
        });
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(maxNumberOfShards: 30, message => (message as CustomerCommand)?.Id);

    // A customer's events never end. A start reads the last snapshot of the state, and the events after it.
    protected override int SnapshotInterval => 20;

    // Raise it when Apply gives another result for old events. A new member of the state needs no change.
    protected override int StateVersion => 1;

    protected override CustomerState Apply(CustomerState state, object stored) => stored switch
    {
        Bought bought => new CustomerState(state.PaidOrders + 1, state.Spent + bought.Amount),
        _ => throw new NotSupportedException($"A customer cannot apply a {stored.GetType().Name}."),
    };
}
