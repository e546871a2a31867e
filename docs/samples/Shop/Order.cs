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
public sealed record OrderState(string Status, int Amount);

public sealed record Placed(int Amount);
public sealed record Paid(int Amount);
public sealed record Expired(int Amount);

/// <summary>An order that expires unless it is paid in time.</summary>
public sealed class Order : ReceivePersistentActor
{
    private const string Deadline = "deadline";

    private OrderState _state = new("unknown", 0);

    public Order(string id)
    {
        PersistenceId = $"order-{id}";
        var self = Recipient.Entity("orders", id);
        RecoverAny(Apply);

        // The event and the change of the reminder are stored together, or not at all.
        Command<Place>(_ => _state.Status == "unknown", place => this.Persist(
            new Placed(place.Amount), [ReminderChange.Schedule(self, Deadline, "expire", place.PayWithin)],
            ApplyAndAnswer));
        Command<Pay>(_ => _state.Status == "open", _ => this.Persist(
            new Paid(_state.Amount), [ReminderChange.Cancel(self, Deadline)], ApplyAndAnswer));
        Command<OrderCommand>(_ => Sender.Tell(_state));

        // A reminder can come twice, or overtake its cancellation.
        Command<Reminder>(_ => _state.Status == "open", reminder => this.Persist(
            new Expired(_state.Amount), [ReminderChange.Acknowledge(reminder)], Apply));
        Command<Reminder>(reminder => reminder.Acknowledge());
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(12, message => (message as OrderCommand)?.Id);

    public override string PersistenceId { get; }

    public static Props Create(string id) => Props.Create(() => new Order(id));

    private void ApplyAndAnswer(object stored)
    {
        Apply(stored);
        Sender.Tell(_state);
    }

    private void Apply(object stored) => _state = stored switch
    {
        Placed placed => new("open", placed.Amount),
        Paid => _state with { Status = "paid" },
        Expired => _state with { Status = "expired" },
        _ => _state,
    };
}
