using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;
using Shop;

namespace RaftAkka.Campaigns.Shopping;

/// <summary>The sample's <see cref="Order"/> as a sharded persistent actor with a reminder.</summary>
internal sealed class OrderActor : ReceivePersistentActor
{
    private const string Region = "order-actors";
    private const int Shards = 30;

    private readonly Recipient _recipient;
    private OrderState _state = new(OrderStatus.Unknown, Amount: 0);

    public OrderActor(string id)
    {
        PersistenceId = PersistenceIdOf(id);
        _recipient = Recipient.Entity(Region, id);
        Recover<OrderEvent>(Apply);
        Command<Place>(OnPlace);
        Command<Pay>(_ => OnPay());
        Command<Reminder>(OnDeadline);
    }

    public override string PersistenceId { get; }

    public static string PersistenceIdOf(string id) => $"actor-order-{id}";

    /// <returns>The region, which takes each command in a <see cref="ShardingEnvelope"/>.</returns>
    public static Task<IActorRef> StartRegionAsync(ActorSystem system) =>
        ClusterSharding.Get(system).StartAsync(
            Region, id => Props.Create(() => new OrderActor(id)), ClusterShardingSettings.Create(system),
            HashCodeMessageExtractor.Create(Shards, _ => null));

    private void OnPlace(Place place)
    {
        if (_state.Status == OrderStatus.Unknown)
            StoreAndAnswer(
                new Placed(place.Amount),
                ReminderChange.Schedule(_recipient, Order.Deadline, "expire", place.PayWithin));
        else
            Sender.Tell(_state);
    }

    private void OnPay()
    {
        if (_state.Status == OrderStatus.Open)
            StoreAndAnswer(new Paid(_state.Amount), ReminderChange.Cancel(_recipient, Order.Deadline));
        else
            Sender.Tell(_state);
    }

    // A reminder can arrive twice, or just after a payment has canceled it.
    private void OnDeadline(Reminder reminder)
    {
        if (_state.Status == OrderStatus.Open)
            this.Persist<OrderEvent>(new Expired(), [ReminderChange.Acknowledge(reminder)], Apply);
        else
            reminder.Acknowledge();
    }

    private void StoreAndAnswer(OrderEvent newEvent, ReminderChange change) =>
        this.Persist(newEvent, [change], stored =>
        {
            Apply(stored);
            Sender.Tell(_state);
        });

    private void Apply(OrderEvent stored) => _state = stored switch
    {
        Placed placed => new OrderState(OrderStatus.Open, placed.Amount),
        Paid => _state with { Status = OrderStatus.Paid },
        _ => _state with { Status = OrderStatus.Expired },
    };
}
