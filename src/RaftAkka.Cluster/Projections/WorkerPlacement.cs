using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Projections;

/// <summary>How this node runs the workers of a projection.</summary>
/// <param name="Start">Starts the worker with the given number, unless it is running.</param>
/// <param name="Region">This node's region of workers; null if it has none.</param>
internal sealed record Placement(Action<int> Start, IActorRef? Region = null);

/// <summary>Decides where the workers of a projection run.</summary>
internal static class WorkerPlacement
{
    /// <returns>Null while the application's own regions are still starting.</returns>
    public static async Task<Placement?> StartAsync(
        ActorSystem system, ProjectionPlan plan, CancellationToken stop)
    {
        if (Inspection.IsRunning) return new(static _ => { });

        if (!system.Settings.HasCluster)
        {
            var running = new Task?[Slices.Count];
            return new(worker => running[worker] = running[worker] is { IsCompleted: false } same
                ? same
                : Task.Run(() => new ProjectionWorker(plan, worker).RunAsync(stop), stop));
        }

        if (ApplicationRegions.AreStarting(system)) return null;
        if (!HasRole(system, plan)) return new(static _ => { });

        var region = await StartRegionAsync(system, plan, id => TaskActor.Of(token =>
            new ProjectionWorker(plan, int.Parse(id, CultureInfo.InvariantCulture)).RunAsync(token)))
            .ConfigureAwait(false);
        ForgetfulRegions.Watch(system);

        // Start no workers during shutdown. If all nodes stop, the start message would find no shard, and its
        // region would wait for it until the shutdown phase times out.
        var shutdown = CoordinatedShutdown.Get(system);
        return new(Start, region);

        void Start(int worker)
        {
            if (shutdown.ShutdownReason is not null) return;

            region.Tell(worker.ToString(CultureInfo.InvariantCulture), ActorRefs.NoSender);
        }
    }

    /// <summary>
    /// Starts the coordinator of a projection that this node refuses to run. Workers on other nodes may need
    /// this member's singleton and replicator. Only a region starts those, so this method starts a region and
    /// stops it.
    /// </summary>
    /// <returns>False while the application's own regions are still starting.</returns>
    public static async Task<bool> TryStartCoordinatorAsync(ActorSystem system, ProjectionPlan plan)
    {
        if (!system.Settings.HasCluster || !HasRole(system, plan)) return true;
        if (ApplicationRegions.AreStarting(system)) return false;

        var region = await StartRegionAsync(system, plan, _ => TaskActor.Of(_ => Task.CompletedTask))
            .ConfigureAwait(false);
        region.Tell(GracefulShutdown.Instance, ActorRefs.NoSender);
        await region.WatchAsync().ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Why a projection's region would collide with that of an earlier projection; null if it would not.
    /// </summary>
    public static string? FindCollision(
        ActorSystem system, ProjectionPlan plan, IEnumerable<ProjectionPlan> earlier)
    {
        if (!system.Settings.HasCluster) return null;

        var rivals = earlier.Where(other => ClusterPart.Collide(plan.Name, other.Name))
            .Where(other => HasRole(system, plan) && HasRole(system, other));
        return ClusterPart.FindCollision("projection", plan.Name, rivals.Select(other => other.Name));
    }

    // Akka's ShardedDaemonProcess is similar, but cannot change its number of workers. The journal stores
    // that number, so entities are not remembered. The journal also fences workers, but not a handler's
    // external effects, so the workers use the application's lease.
    private static Task<IActorRef> StartRegionAsync(
        ActorSystem system, ProjectionPlan plan, Func<string, Props> worker)
    {
        var (sharding, usual) = (ClusterSharding.Get(system), ClusterShardingSettings.Create(system));
        var settings = new ClusterShardingSettings(
            RoleOf(system, plan), rememberEntities: false, "", "", passivateIdleEntityAfter: TimeSpan.Zero,
            StateStoreMode.DData,
            usual.TuningParameters, usual.CoordinatorSingletonSettings, usual.LeaseSettings);
        return sharding.StartAsync(
            ClusterPart.ProjectionPrefix + plan.Name, worker, settings, new ShardPerWorker(),
            sharding.DefaultShardAllocationStrategy(settings), TaskActor.Stop);
    }

    private static string? RoleOf(ActorSystem system, ProjectionPlan plan) =>
        plan.Options.Role ?? ClusterSharding.Get(system).Settings.Role;

    private static bool HasRole(ActorSystem system, ProjectionPlan plan) =>
        RoleOf(system, plan) is not { Length: > 0 } role
        || Akka.Cluster.Cluster.Get(system).SelfRoles.Contains(role);

    private sealed class ShardPerWorker() : HashCodeMessageExtractor(1)
    {
        public override string? EntityId(object message) => message as string;

        public override string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}

/// <summary>Runs a task for as long as the actor lives, and stops when the task ends.</summary>
internal sealed class TaskActor(Func<CancellationToken, Task> run) : UntypedActor, IDisposable
{
    /// <summary>
    /// Cancels the task and waits for it, so that a moving worker never runs in two places.
    /// </summary>
    public const string Stop = "stop";

    private readonly CancellationTokenSource _stop = new();

    public static Props Of(Func<CancellationToken, Task> run) =>
        Props.Create<TaskActor>(run).WithDeploy(Deploy.Local);

    // Only cancels the source: the task may outlive the actor, and the source has no timer to dispose.
    public void Dispose() => _ = _stop.CancelAsync();

    protected override void PreStart() => Task.Run(() => run(_stop.Token)).PipeTo(
        Self, success: () => PoisonPill.Instance, failure: _ => PoisonPill.Instance);

    protected override void OnReceive(object message)
    {
        if (message is Stop) Dispose();
    }

    protected override void PostStop() => Dispose();
}
