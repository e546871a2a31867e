using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Shop;

public sealed record Place(int Amount, TimeSpan PayWithin) : ICommand<OrderState>;
public sealed record Pay : ICommand<OrderState>;
public sealed record GetState : IQuery<OrderState>;

public abstract record OrderEvent;
public sealed record Placed(int Amount) : OrderEvent;
public sealed record Paid(int Amount) : OrderEvent;
public sealed record Expired : OrderEvent;

public sealed record OrderState(OrderStatus Status, int Amount);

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
        Placed placed => new OrderState(OrderStatus.Open, placed.Amount),
        Paid => state with { Status = OrderStatus.Paid },
        Expired => state with { Status = OrderStatus.Expired },
        _ => throw new NotSupportedException($"An order cannot apply a {stored.GetType().Name}."),
    };

    // The journal stores the event and the reminder together, or neither.
    private Decision<OrderState> OnPlace(OrderState order, Place place)
    {
        if (order.Status == OrderStatus.Unknown)
            return Store(new Placed(place.Amount))
                .ScheduleReminder(Deadline, "expire", place.PayWithin)
                .ThenAnswer(after => after);

        return order.Amount == place.Amount
            ? Answer(order)
            : Refuse("exists", $"That order exists, with the amount {order.Amount}.");
    }

    // A reminder can be late, such as after a restart. A payment that comes before it still counts.
    private Decision<OrderState> OnPay(OrderState order, Pay pay) => order.Status == OrderStatus.Open
        ? Store(new Paid(order.Amount)).CancelReminder(Deadline).ThenAnswer(after => after)
        : Answer(order);
}
