using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Shop;

// PayWithin is a setting, which a deploy can change between a request and its retry.
public sealed record Place(int Amount, [property: MayDifferOnRetry] TimeSpan PayWithin, OrderDetails? Details)
    : ICommand<OrderState>;
public sealed record Pay : ICommand<OrderState>;
public sealed record GetState : IQuery<OrderState>;

// The journal keeps events for good. When you change one, tests/StoredDataTests.cs tells you whether the old
// ones still read. To rename a class, give it [StoredName("OldName")].
public abstract record OrderEvent;
public sealed record Placed(int Amount) : OrderEvent
{
    public OrderDetails? Details { get; init; }
    public DateTimeOffset? PayBy { get; init; }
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

/// <summary>An order that expires unless it is paid in time. A repeated command changes nothing.</summary>
public sealed class Order : Aggregate<OrderState>
{
    public const string Name = "order";
    public const string IdPrefix = Name + "-";
    public const string Deadline = "deadline";

    public Order() : base(new OrderState(OrderStatus.Unknown, Amount: 0))
    {
        Handle<Place, OrderState>(OnPlace);
        Handle<Pay, OrderState>(OnPay);
        HandleQuery<GetState, OrderState>((order, _) => order);

        // The deadline. A payment cancels it, and a canceled reminder has no effect.
        HandleMessage<string>((_, _) => Store(new Expired()));
    }

    protected override OrderState Apply(OrderState state, object stored) => stored switch
    {
        Placed placed => new OrderState(OrderStatus.Open, placed.Amount) { Details = placed.Details },
        Paid => state with { Status = OrderStatus.Paid },
        Expired => state with { Status = OrderStatus.Expired },
        _ => throw new NotSupportedException($"An order cannot apply a {stored.GetType().Name}."),
    };

    // The journal stores the whole decision, or none of it. Only then does the caller get the answer.
    private Decision<OrderState> OnPlace(OrderState order, Place place, HandlerContext context)
    {
        if (order.Status != OrderStatus.Unknown) return OnPlaceAgain(order, place);
        var payBy = context.Now + place.PayWithin;
        return Store(new Placed(place.Amount) { Details = place.Details, PayBy = payBy })
            .ScheduleReminder(Deadline, "expire", place.PayWithin)
            .ThenAnswer(after => after);
    }

    // The caller gets a refusal as an AggregateCallException, with this code and reason.
    private Decision<OrderState> OnPlaceAgain(OrderState order, Place place)
    {
        if (order.Amount != place.Amount)
            return Refuse("exists", $"That order exists, with the amount {order.Amount}.");

        var hasSameDetails = order.Details?.IsLike(place.Details) ?? place.Details is null;
        return hasSameDetails ? Answer(order) : Refuse("exists", "That order exists, with other details.");
    }

    // A reminder can be late, such as after a restart. A payment that comes before it still counts.
    private Decision<OrderState> OnPay(OrderState order, Pay pay, HandlerContext context)
    {
        if (order.Status == OrderStatus.Unknown) return Refuse("not-found", "There is no such order.");
        if (order.Status == OrderStatus.Expired) return Refuse("expired", "That order has expired.");
        if (order.Status == OrderStatus.Paid) return Answer(order);

        var changes = Store(new Paid(order.Amount)).CancelReminder(Deadline);
        if (order.Details is { Customer: var customer })
            changes = changes.Send<Customer>(customer, new OrderPaid(context.Id, order.Amount));
        return changes.ThenAnswer(after => after);
    }
}
