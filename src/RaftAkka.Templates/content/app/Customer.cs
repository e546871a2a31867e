using Akka.Actor;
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

/// <summary>Adds up what a customer has paid.</summary>
public sealed class Customer : PersistentEntity<CustomerState>
{
    public const string Region = "customers";
    public const string IdPrefix = "customer-";

    public Customer(string id) : base(IdPrefix + id, new CustomerState(PaidOrders: 0, Spent: 0))
    {
        Command<GetCustomer>(_ => Answer(State));
        Reminded<OrderPaid>(paid => Store(new Bought(paid.Amount)));
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(maxNumberOfShards: 30, message => (message as CustomerCommand)?.Id);

    // A customer's events never end. A start reads the last snapshot of the state, and the events after it.
    protected override int SnapshotInterval => 20;

    public static Props Create(string id) => Props.Create(() => new Customer(id));

    protected override CustomerState Apply(CustomerState state, object stored) => stored switch
    {
        Bought bought => new CustomerState(state.PaidOrders + 1, state.Spent + bought.Amount),
        _ => throw new NotSupportedException($"A customer cannot apply a {stored.GetType().Name}."),
    };
}
