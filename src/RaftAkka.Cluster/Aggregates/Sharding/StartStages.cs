using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Lifetime;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>How far an instance's startup has progressed.</summary>
internal enum StartStage
{
    /// <summary>The instance is creating its aggregates' services, or has not been asked yet.</summary>
    Loading,

    /// <summary>The instance can run handlers, but has not been ready yet.</summary>
    Unready,

    /// <summary>The instance has been ready at least once.</summary>
    Ready,
}

/// <summary>
/// Knows the <see cref="StartStage"/> of each member. An instance runs a marker actor until it is ready.
/// Thread-safe.
/// </summary>
internal sealed class StartStages
{
    private const string Marker = "raft-aggregates-unready";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<UniqueAddress, StartStage> _others = new();
    private readonly TaskCompletionSource _selfReady =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ExtendedActorSystem _system;
    private readonly Akka.Cluster.Cluster _cluster;
    private readonly IActorRef _marker;
    private volatile StartStage _own;
    private volatile bool _hasHadPeer;

    /// <summary>Call it before the <see cref="InstanceActor"/> starts.</summary>
    public StartStages(ExtendedActorSystem system)
    {
        (_system, _cluster) = (system, Akka.Cluster.Cluster.Get(system));
        _marker = system.SystemActorOf(Props.Empty.WithDeploy(Deploy.Local), Marker);
        var listener = system.SystemActorOf(
            Props.Create<MemberListener>(this).WithDeploy(Deploy.Local), "raft-start-stages");
        _cluster.Subscribe(listener, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
    }

    /// <summary>Ends when this instance is ready for the first time.</summary>
    public Task SelfReady => _selfReady.Task;

    /// <summary>Whether the cluster has ever had a second member.</summary>
    public bool HasHadPeer => _hasHadPeer;

    public StartStage Of(Address member) => member.HasLocalScope || member == _cluster.SelfAddress
        ? _own
        : _others.FirstOrDefault(other => other.Key.Address == member).Value;

    /// <summary>Call it when this instance's handlers can run.</summary>
    /// <param name="host">Null without a host. An instance is not ready before its host has started.</param>
    public void OnLoaded(IHostApplicationLifetime? host)
    {
        _own = StartStage.Unready;
        if (host is null) Task.Run(AwaitSelfAsync);
        else host.ApplicationStarted.Register(() => Task.Run(AwaitSelfAsync));
    }

    // Polls this instance's readiness, because the application may have no readiness probe that does.
    private async Task AwaitSelfAsync()
    {
        while (!await Readiness.HasBeenReadyAsync(_system).ConfigureAwait(false))
        {
            if (CoordinatedShutdown.Get(_system).ShutdownReason is not null || _cluster.IsTerminated) return;

            await Task.Delay(Interval).ConfigureAwait(false);
        }

        _own = StartStage.Ready;
        _system.Stop(_marker);
        _selfReady.SetResult();
    }

    private void OnChanged(Member member)
    {
        var node = member.UniqueAddress;
        if (node == _cluster.SelfUniqueAddress) return;

        _hasHadPeer = true;
        if (member.Status == MemberStatus.Removed) _others.TryRemove(node, out _);
        else if (_others.TryAdd(node, StartStage.Loading)) _ = FollowAsync(node);
    }

    private async Task FollowAsync(UniqueAddress node)
    {
        var actors = new MemberActors(_system, node.Address, AnswerTimeout);
        StartStage? proven = null;
        while (proven != StartStage.Ready && !_cluster.IsTerminated
            && _others.TryGetValue(node, out var last))
        {
            // A member that has never answered is treated as ready, so that it gets shards.
            proven = await AskAsync(actors).ConfigureAwait(false) ?? proven;
            _others.TryUpdate(node, proven ?? StartStage.Ready, last);

            // Poll more slowly in Loading, because a member without aggregates stays in that stage forever.
            await Task.Delay(proven == StartStage.Unready ? Interval : 3 * Interval).ConfigureAwait(false);
        }
    }

    // Checks for the InstanceActor first. An instance joins before it creates the marker, so a missing marker
    // means Ready only once the InstanceActor, which is created later, exists.
    private static async Task<StartStage?> AskAsync(MemberActors actors) =>
        await actors.HasAsync(InstanceActor.Name).ConfigureAwait(false) switch
        {
            null => null,
            false => StartStage.Loading,
            true => await actors.HasAsync(Marker).ConfigureAwait(false) switch
            {
                null => null,
                true => StartStage.Unready,
                false => StartStage.Ready,
            },
        };

    private sealed class MemberListener(StartStages stages) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is ClusterEvent.IMemberEvent changed) stages.OnChanged(changed.Member);
        }
    }
}
