using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace Shop;

// Each command is safe to repeat, and is answered with the order's state.
public abstract record OrderCommand(string Id);
public sealed record Place(string Id, int Amount, TimeSpan PayWithin) : OrderCommand(Id);
public sealed record Pay(string Id) : OrderCommand(Id);
public sealed record GetState(string Id) : OrderCommand(Id);

// The journal stores events as JSON, with the names of their classes. So do not rename or move these.
public abstract record OrderEvent;
public sealed record Placed(int Amount) : OrderEvent;
public sealed record Paid(int Amount) : OrderEvent;
public sealed record Expired : OrderEvent;

public sealed record OrderState(OrderStatus Status, int Amount);

[JsonConverter(typeof(JsonStringEnumConverter))]
public enum OrderStatus { Unknown, Open, Paid, Expired }

/// <summary>An order that expires unless it is paid in time. It runs on one copy at a time.</summary>
public sealed class Order : ReceivePersistentActor
{
    public const string Region = "orders";
    public const string IdPrefix = "order-";

    private const string Deadline = "deadline";

    private readonly Recipient _recipient;
    private OrderState _state = new(OrderStatus.Unknown, Amount: 0);

    public Order(string id)
    {
        PersistenceId = IdPrefix + id;
        _recipient = Recipient.Entity(Region, id);

        Recover<OrderEvent>(Apply);
        Command<Place>(_ => _state.Status == OrderStatus.Unknown, OnPlace);
        Command<Pay>(_ => _state.Status == OrderStatus.Open, OnPay);
        Command<OrderCommand>(_ => Sender.Tell(_state));
        Command<Reminder>(OnDeadline);
    }

    /// <summary>Finds a command's shard. All copies must have the same number of shards.</summary>
    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(maxNumberOfShards: 30, message => (message as OrderCommand)?.Id);

    public override string PersistenceId { get; }

    public static Props Create(string id) => Props.Create(() => new Order(id));

    // The journal stores the event and the reminder together, or neither.
    private void OnPlace(Place place)
    {
        var deadline = ReminderChange.Schedule(_recipient, Deadline, "expire", place.PayWithin);
        this.Persist(new Placed(place.Amount), [deadline], ApplyAndAnswer);
    }

    // A reminder can be late, such as after a restart. A payment that comes before it still counts.
    private void OnPay(Pay pay) =>
        this.Persist(new Paid(_state.Amount), [ReminderChange.Cancel(_recipient, Deadline)], ApplyAndAnswer);

    // A reminder can come twice, or just after its cancellation.
    private void OnDeadline(Reminder reminder)
    {
        if (_state.Status == OrderStatus.Open)
            this.Persist(new Expired(), [ReminderChange.Acknowledge(reminder)], Apply);
        else
            reminder.Acknowledge();
    }

    private void ApplyAndAnswer(OrderEvent stored)
    {
        Apply(stored);
        Sender.Tell(_state);
    }

    private void Apply(OrderEvent stored) => _state = stored switch
    {
        Placed placed => new OrderState(OrderStatus.Open, placed.Amount),
        Paid => _state with { Status = OrderStatus.Paid },
        Expired => _state with { Status = OrderStatus.Expired },
        _ => throw new NotSupportedException($"An order cannot apply {stored}."),
    };
}
