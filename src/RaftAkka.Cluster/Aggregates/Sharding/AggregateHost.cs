using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Dispatch;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Starts an application's aggregates with its actor system, and runs their periodic ticks.
/// </summary>
internal sealed class AggregateHost(IEnumerable<AggregateRegistration> added, IServiceProvider services)
    : IAggregateRecipients
{
    private static readonly Config Defaults = ConfigurationFactory.FromResource(
        "RaftAkka.Cluster.Aggregates.reference.conf", typeof(AggregateHost).Assembly);

    private readonly TaskCompletionSource<Dictionary<Type, AggregateRegion>> _regions =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile InstanceServices? _instance;
    private CopyTable? _copies;
    private Dictionary<Type, RemoteRegion>? _remote;

    /// <summary>The region of each class, once the actor system has started; none in a client.</summary>
    public Task<Dictionary<Type, AggregateRegion>> Regions => _regions.Task;

    public EarlyCallWarning EarlyCalls { get; } = new(services.GetService<ILoggerFactory>());

    /// <summary>Call it once <see cref="Regions"/> has completed.</summary>
    public IAggregateAccess AccessTo(Type aggregate) =>
        _remote is null ? Regions.Result[aggregate] : _remote[aggregate];

    bool IAggregateRecipients.Includes(Recipient recipient) =>
        recipient.EntityId is not null && added.Any(one => one.Options.Region == recipient.Name);

    (Recipient, Pace?)? IAggregateRecipients.RecipientOf(Type aggregate, string id, object message)
    {
        if (_instance is not { } instance) return null;

        var recipient = instance.RecipientOf(aggregate, id, message);
        instance.Values.RequireNoIgnoredValue(message);
        return (recipient, instance.PaceOf(instance.Types[aggregate], message.GetType()));
    }

    public void Start(ExtendedActorSystem system)
    {
        if (Regions.IsCompleted) return;

        system.Settings.InjectTopLevelFallback(Defaults);
        if (NodeRuntime.Of(system).IsClientOnly) StartClient(system);
        else StartInstance(system);
    }

    private void StartClient(ExtendedActorSystem system)
    {
        var heap = new HeapWatch(() => { });
        var instance = ServicesOf(system, heap);
        var calls = new CallTable(instance.Scheduler);
        var replies = system.SystemActorOf(
            Props.Create<InstanceActor>(calls, new Dictionary<string, int>()).WithDeploy(Deploy.Local),
            InstanceActor.Name);
        foreach (var type in instance.Types.Values) instance.Values.RequireTypesOf(type);
        _remote = instance.Types.Values.ToDictionary(
            type => type.Class, type => new RemoteRegion(system, new(type, instance), calls, replies));
        _regions.SetResult([]);
        _ = TickAsync([], calls, heap, instance);
    }

    private void StartInstance(ExtendedActorSystem system)
    {
        var (stages, closed) = (new StartStages(system), new ClosedConnections(system));
        var akkaRegions = StartRegions(system, stages, closed);
        var heap = new HeapWatch(() => FloodControl.Scheduler.Post(DropIdleAggregates));
        var instance = _instance = ServicesOf(system, heap);
        var types = instance.Types.Values.ToList();
        types.ForEach(instance.Values.RequireTypesOf);

        var calls = new CallTable(instance.Scheduler);
        var shards = types.ToDictionary(type => type.Name, type => type.Options.Shards);
        var ofReplies = Props.Create<InstanceActor>(calls, shards).WithDeploy(Deploy.Local);
        var replies = system.SystemActorOf(RegionDispatcher.Join(system, ofReplies), InstanceActor.Name);
        var connection = JournalConnection.Of(system, RaftReminders.Get(system).Settings.Journal);
        var network = new InstanceNetwork(system, replies, stages, closed, connection.Release.Gate);
        var regions = types.ToDictionary(
            type => type.Class,
            type => new AggregateRegion(network, akkaRegions[type.Name], new(type, instance), calls));
        StartCopies(connection, instance.Scheduler, regions.Values);
        PoolWork.Shared.RelieveDuring(
            new PoolBacklog(TimeProvider.System, () => ThreadPool.CompletedWorkItemCount));
        _regions.SetResult(regions);
        stages.OnLoaded(services.GetService<IHostApplicationLifetime>());
        _ = TickAsync([.. regions.Values], calls, heap, instance);
    }

    private Dictionary<string, AkkaRegion> StartRegions(
        ActorSystem system, StartStages stages, ClosedConnections closed)
    {
        var (regions, log) =
            (new Dictionary<string, AkkaRegion>(), Logging.GetLogger(system, typeof(Aggregate)));
        foreach (var one in added)
        {
            var earlier = regions.Where(other => other.Value.Collision is null).Select(other => other.Key);
            var region = regions[one.Name] = new AkkaRegion(system, one.Name, earlier, stages, closed);
            if (region.Collision is { } collision) log.Warning(LogId.NamesCollide, "{0}", collision);
            if (ShardingWarnings.OfFrameSize(system, one, region) is { } frame)
                log.Warning(LogId.SettingDoubtful, "{0}", frame);
        }

        if (ShardingWarnings.OfMinimumMembers(system, regions.Values.First().Role) is { } minimum)
            log.Warning(LogId.SettingDoubtful, "{0}", minimum);
        return regions;
    }

    private static async Task TickAsync(
        List<AggregateRegion> regions, CallTable calls, HeapWatch heap, InstanceServices instance)
    {
        do
        {
            try
            {
                heap.Check();
                instance.Loads.Tick();
                foreach (var shard in regions.SelectMany(region => region.Shards))
                    shard.Tick(isShortOfMemory: false);
                regions.ForEach(region => region.Caller.Local?.Tick());
                regions.ForEach(region => region.Peers.Tick());
            }
            catch (OutOfMemoryException)
            {
                // The next tick frees memory, so this loop must survive the exception.
                instance.Ticks.Wake();
            }

            await instance.Ticks.NextAsync().ConfigureAwait(false);
        }
        while (!calls.IsClosed);

        regions.ForEach(region => region.Caller.Local?.Close());
        regions.ForEach(region => region.Services.Metrics.StopObserving());
    }

    private void StartCopies(
        JournalConnection connection, WorkScheduler scheduler, IEnumerable<AggregateRegion> regions)
    {
        if (connection.Replica is not { } replica) return;

        var table = _copies = new CopyTable(scheduler, CopyTable.BytesMaxFor(HeapWatch.Limit));
        var rounds = new ReadRounds(replica.StartBarrier, scheduler, table.Gate);
        replica.Feed.Watch(table);
        foreach (var region in regions)
        {
            region.Services.Storing.Replica = new(region.Services.Storing, replica.Feed.Views, rounds);
            region.Caller.Local = new LocalQueries(region.Services, table, rounds);
        }
    }

    private void DropIdleAggregates()
    {
        if (!Regions.IsCompleted) return;

        try
        {
            _copies?.DropAll();
            foreach (var shard in Regions.Result.Values.SelectMany(region => region.Shards))
                shard.Tick(isShortOfMemory: true);
        }
        catch (OutOfMemoryException)
        {
            // Swallow it, because an exception here would crash the process. The next heap check calls this
            // again.
        }
    }

    // Aggregates use the same journal as reminders, because events and messages are stored in one write.
    private InstanceServices ServicesOf(ExtendedActorSystem system, HeapWatch heap)
    {
        var (reminders, shutdown) = (RaftReminders.Get(system), CoordinatedShutdown.Get(system));
        var (plugin, scheduler) = (reminders.Settings.Journal, FloodControl.Scheduler);
        var connection = JournalConnection.Of(system, plugin);
        var section = system.Settings.Config.GetConfig(plugin);
        var events = new EventCodec(
            connection.NewPayloads(section),
            Akka.Persistence.Persistence.Instance.Apply(system).AdaptersFor(plugin), new EventClock(system));
        return new InstanceServices(
            system.Name, connection.Client, new InputValues(system), events, scheduler,
            Logging.GetLogger(system, typeof(Aggregate)))
        {
            Floods = FloodControl.Shared,
            Loads = new LoadLimiter(scheduler, LoadLimiter.LoadsMaxFor(HeapWatch.Limit), heap.Check),
            Types = added.ToDictionary(one => one.Class, one => new AggregateType(
                one.Class, one.Name, one.Options, services, added.Select(any => any.Options.IdPrefix))),
            Code = new ApplicationCode(events.Payloads, section, Assembly.GetEntryAssembly()),
            Now = () => reminders.Store.Now,
            HasTestClock = () => reminders.Store.HasTestClock,
            Reminders = reminders.Settings,
            EncodeReminders = reminders.Encode,
            IsStopping = () => shutdown.ShutdownReason is not null,
            Headers = services.GetService<HeaderSource>(),
        };
    }
}
