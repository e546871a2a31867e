using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Finds the named actors and shard regions of this node, and runs a delivery for each.</summary>
/// <param name="system">The node.</param>
/// <param name="create">Makes the delivery of a queue, with the function that sends a reminder.</param>
/// <param name="onClaimed">Gets the oldest reminder of each claim.</param>
internal sealed class LocalRecipients(
    ActorSystem system, Func<string, Action<Reminder>, ReminderDelivery> create,
    Action<StoredReminder> onClaimed)
{
    // The number of quick polls at startup. Akka has no event for the start of a region or an actor, and most
    // regions start within the first 10 s.
    private const int QuickLooks = 40;

    private readonly TickTimer _looks = new(TimeProvider.System);
    private readonly Lock _changing = new();
    private readonly Dictionary<string, Running> _deliveries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Func<Task<IActorRef?>>> _expected = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<IActorRef, EntityRoute> _routes = new();
    private volatile bool _isStopped;

    // The workers of projections get no reminders, and aggregates add their own queues.
    private IEnumerable<string> ShardTypes => system.HasExtension<ClusterSharding>()
        ? ClusterSharding.Get(system).ShardTypeNames
            .Where(type => !type.StartsWith("raft-projection-", StringComparison.Ordinal))
            .Where(type => !type.StartsWith(ClusterPart.AggregatePrefix, StringComparison.Ordinal))
        : [];

    /// <summary>The queues whose recipients this node has had.</summary>
    public string[] Queues()
    {
        lock (_changing) return [.. _deliveries.Keys];
    }

    /// <summary>Whether this node has had the recipients of a queue, or is configured to have them.</summary>
    public bool Has(string queue)
    {
        lock (_changing)
            if (_deliveries.ContainsKey(queue) || _expected.ContainsKey(queue)) return true;
        return queue is [.. var type, '/'] && ShardTypes.Contains(type);
    }

    /// <summary>The route through this node's region or proxy of a shard type; null without both.</summary>
    public EntityRoute? FindRoute(string type)
    {
        if (!system.HasExtension<ClusterSharding>()) return null;

        try
        {
            return RouteOf(type, ClusterSharding.Get(system).ShardRegion(type));
        }
        catch (ArgumentException)
        {
            return null;   // Akka has no list of proxies.
        }
    }

    public void Add(string queue, IActorRef actor) =>
        Add(queue, actor, reminder => actor.Tell(reminder, ActorRefs.NoSender));

    /// <summary>Adds an actor once it is found, and its successor after it has terminated.</summary>
    public void Expect(string name, Func<Task<IActorRef?>> find)
    {
        lock (_changing) _expected[name] = find;
        _looks.Wake();
    }

    public void Expect(string name, ActorSelection path) => Expect(name, async () =>
    {
        var asked = path.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(1));
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asked.IsCompletedSuccessfully ? (await asked.ConfigureAwait(false)).Subject : null;
    });

    public async Task RunAsync()
    {
        for (var looks = 0L; ; looks++)
        {
            if (looks < QuickLooks) _looks.Wake();
            await _looks.NextAsync().ConfigureAwait(false);
            if (_isStopped) return;

            await LookAsync().ConfigureAwait(false);
        }
    }

    public async Task DrainAsync(CancellationToken token)
    {
        await LookAsync().ConfigureAwait(false);
        foreach (var running in Deliveries().Where(running => !running.IsStopped))
            await running.Delivery.DrainAsync(token).ConfigureAwait(false);
    }

    /// <summary>Null unless this node delivers a queue now.</summary>
    public ClaimLoop? FindDelivery(string queue)
    {
        lock (_changing)
            return _deliveries.GetValueOrDefault(queue) is { IsStopped: false } one ? one.Delivery : null;
    }

    public void Stop()
    {
        _isStopped = true;
        foreach (var running in Deliveries()) running.Stop.Cancel();
    }

    private EntityRoute RouteOf(string type, IActorRef region) => _routes.GetOrAdd(region, _ =>
        new EntityRoute(region, Logging.GetLogger(system, typeof(RaftReminders)))
        {
            IsProxy = !ShardTypes.Contains(type),
        });

    private void Add(string queue, IActorRef actor, Action<Reminder> send) => Add(create(queue, send), actor);

    /// <summary>Runs a delivery until an actor terminates, unless that actor has one for the queue.</summary>
    public void Add(ClaimLoop delivery, IActorRef actor)
    {
        var queue = delivery.Queue;
        delivery.OnClaimed = onClaimed;
        Running? old;
        Running added;
        lock (_changing)
        {
            if (_isStopped || (_deliveries.TryGetValue(queue, out old) && old.Target.Equals(actor))) return;

            added = _deliveries[queue] = new Running(actor, delivery);
        }

        old?.Stop.Cancel();
        added.Stop.Token.Register(_looks.Wake);   // The actor may get a successor.
        _ = actor.WatchAsync(added.Stop.Token).ContinueWith(_ => added.Stop.Cancel(), TaskScheduler.Default);
        if (!Inspection.IsRunning && !NodeRuntime.Of(system).IsClientOnly)
            _ = added.Delivery.RunAsync(added.Stop.Token);
    }

    private Running[] Deliveries()
    {
        lock (_changing) return [.. _deliveries.Values];
    }

    private async Task LookAsync()
    {
        foreach (var type in ShardTypes)
        {
            var region = ClusterSharding.Get(system).ShardRegion(type);
            Add($"{type}/", region, reminder =>
                region.Tell(RouteOf(type, region).Wrap(reminder, "It stays pending."), ActorRefs.NoSender));
        }

        KeyValuePair<string, Func<Task<IActorRef?>>>[] missing;
        lock (_changing)
            missing =
                [.. _expected.Where(actor => _deliveries.GetValueOrDefault(actor.Key)?.IsStopped != false)];
        if (missing is not []) _looks.Wake();
        foreach (var (name, find) in missing)
            if (await find().ConfigureAwait(false) is { } actor) Add(name, actor);
    }

    /// <summary>A delivery that ends when its target terminates or is replaced.</summary>
    private sealed record Running(IActorRef Target, ClaimLoop Delivery)
    {
        public CancellationTokenSource Stop { get; } = new();

        public bool IsStopped => Stop.IsCancellationRequested;
    }
}
