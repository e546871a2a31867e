using Akka.Actor;
using Akka.Cluster.Sharding;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Keeps a projection's workers running on this node, or leaves them to other nodes. Sharding is unaware of
/// releases, so it would keep a worker that waits for a class on its node until that node stops. Only the
/// <see cref="ProjectionMonitor"/> calls it.
/// </summary>
internal sealed class WorkerHost(ActorSystem system, ProjectionPlan plan)
{
    // Limits how often a node leaves: after a rollback no node has the class, and leaving also stops the
    // workers that are not waiting.
    private static readonly TimeSpan LeaveInterval = TimeSpan.FromMinutes(1);

    private Placement? _placement;
    private Task _left = Task.CompletedTask;
    private long? _leftAt;
    private bool _hasCoordinator;

    private TimeSpan SinceLeaving => _leftAt is { } at ? plan.Clock.GetElapsedTime(at) : TimeSpan.MaxValue;

    /// <summary>Starts the workers that do not run, unless this node should leave them to others.</summary>
    public async Task KeepAsync(int workers, CancellationToken stop)
    {
        if (plan.Waits.TakeWait() && SinceLeaving >= LeaveInterval && system.Settings.HasCluster
            && Akka.Cluster.Cluster.Get(system).State.Members.Count > 1)
            await LeaveAsync().ConfigureAwait(false);
        if (!_left.IsCompleted || SinceLeaving < plan.Options.Absence) return;

        _placement ??= await WorkerPlacement.StartAsync(system, plan, stop).ConfigureAwait(false);
        for (var worker = 0; worker < workers; worker++) _placement?.Start(worker);
    }

    /// <summary>Ends this node's region, so that sharding moves its workers.</summary>
    public async Task LeaveAsync()
    {
        _hasCoordinator = _hasCoordinator || _placement is not null
            || await WorkerPlacement.TryStartCoordinatorAsync(system, plan).ConfigureAwait(false);
        if (_placement?.Region is not { } region) return;

        region.Tell(GracefulShutdown.Instance, ActorRefs.NoSender);
        _left = region.WatchAsync();
        _leftAt = plan.Clock.GetTimestamp();
        _placement = null;
    }
}
