using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;

namespace Shop;

// A repeated command changes nothing.
public abstract record OrderCommand(string Id);
public sealed record Place(string Id, int Amount, TimeSpan PayWithin, OrderDetails? Details = null)
    : OrderCommand(Id);
public sealed record Pay(string Id) : OrderCommand(Id);
public sealed record GetState(string Id) : OrderCommand(Id);
public sealed record GetStatus(string Id) : OrderCommand(Id);

public abstract record OrderEvent;
public sealed record Placed(int Amount) : OrderEvent
{
    public OrderDetails? Details { get; init; }
}
public sealed record Paid(int Amount) : OrderEvent;
public sealed record Expired : OrderEvent;

public sealed record OrderDetails(string Customer, IReadOnlyList<string> Items, string Note = "")
{
    // A record compares its lists by reference.
    public bool IsLike(OrderDetails? other) =>
        Customer == other?.Customer && Items.SequenceEqual(other.Items) && Note == other.Note;
}

public sealed record OrderState(OrderStatus Status, int Amount)
{
    public OrderDetails? Details { get; init; }
}

public enum OrderStatus { Unknown, Open, Paid, Expired }

/// <summary>An order that expires unless it is paid in time. It runs on one instance at a time.</summary>
public sealed class Order : PersistentEntity<OrderState>
{
    // The region is the plural of the prefix, so an erase of an order also finds its reminders.
    public const string Region = "orders";
    public const string IdPrefix = "order-";

    private const string Deadline = "deadline";

    private readonly Recipient _recipient;

    public Order(string id) : base(IdPrefix + id, new OrderState(OrderStatus.Unknown, Amount: 0))
    {
        _recipient = Recipient.Entity(Region, id);

        Command<Place>(_ => State.Status == OrderStatus.Unknown, OnPlace);
        Command<Place>(OnPlaceAgain);
        Command<Pay>(_ => State.Status == OrderStatus.Open, OnPay);
        Command<OrderCommand>(command => command is Pay or GetState, _ => Answer(State));

        // An answer can be less than the state, also after a write: Store(event, state => state.Status).
        Command<GetStatus>(_ => Answer(State.Status));

        // The deadline. A payment cancels it, and a canceled reminder never reaches its handler.
        Reminded<string>(_ => Store(new Expired()));
    }

    /// <summary>Finds a command's shard. All instances must have the same number of shards.</summary>
    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(maxNumberOfShards: 30, message => (message as OrderCommand)?.Id);

    public static Props Create(string id) => Props.Create(() => new Order(id));

    protected override OrderState Apply(OrderState state, object stored) => stored switch
    {
        Placed placed => new OrderState(OrderStatus.Open, placed.Amount) { Details = placed.Details },
        Paid => state with { Status = OrderStatus.Paid },
        Expired => state with { Status = OrderStatus.Expired },
        _ => throw new NotSupportedException($"An order cannot apply a {stored.GetType().Name}."),
    };

    // The journal stores the event and the reminder together, or neither. Then Store answers with the state.
    private void OnPlace(Place place) => Store(
        new Placed(place.Amount) { Details = place.Details },
        ReminderChange.Schedule(_recipient, Deadline, "expire", place.PayWithin));

    // The caller gets a refusal as an EntityException, with the reason as its message.
    private void OnPlaceAgain(Place place)
    {
        var hasSameDetails = State.Details?.IsLike(place.Details) ?? place.Details is null;
        if (State.Amount != place.Amount)
            RefuseCommand($"That order exists, with the amount {State.Amount}.");
        else if (!hasSameDetails)
            RefuseCommand("That order exists, with other details.");
        else
            Answer(State);
    }

    // A reminder can be late, such as after a restart. A payment that comes before it still counts.
    private void OnPay(Pay pay)
    {
        List<ReminderChange> changes = [ReminderChange.Cancel(_recipient, Deadline)];
        if (State.Details is { Customer: var customer })
            changes.Add(Send(Recipient.Entity(Customer.Region, customer), new OrderPaid(State.Amount)));
        Store(new Paid(State.Amount), changes);
    }
}
