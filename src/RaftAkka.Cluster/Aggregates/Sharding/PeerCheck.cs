using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Detects an instance that would run a class's aggregates a second time: one that still has the shard region
/// whose entities they take over, or one with a different number of shards. The journal would stay correct,
/// but handlers would run twice. A member that does not answer is not treated as a mismatch.
/// </summary>
internal sealed class PeerCheck(ActorSystem system, EngineServices services)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // Checks repeat, because a member can be Up before it starts its regions, and Akka has no event for that.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(system);
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _guardian =
        system.Settings.Config.GetString("akka.cluster.sharding.guardian-name");
    private Dictionary<UniqueAddress, Peer> _peers = [];
    private Task _running = Task.CompletedTask;
    private TimeSpan _next;
    private volatile string? _obstacle;

    /// <summary>Ends when this instance is a member, and has asked the others once.</summary>
    public Task First => _first.Task;

    /// <summary>Why this instance makes no calls; null if it may.</summary>
    public string? Obstacle => _obstacle;

    private AggregateType Type => services.Type;

    /// <summary>Call it at each of the instance's <see cref="InstanceServices.Ticks"/>.</summary>
    public void Tick()
    {
        // Calls wait for the first check.
        if (!First.IsCompleted) services.Instance.Ticks.Wake();
        if (!_running.IsCompleted) return;

        var members = _cluster.State.Members.Where(member => member.Status != MemberStatus.Down).ToList();
        var areKnown = members.Count == _peers.Count
            && members.TrueForAll(member => _peers.ContainsKey(member.UniqueAddress));
        if (members is [] || (areKnown && services.Scheduler.Now < _next)) return;

        _next = services.Scheduler.Now + Interval;
        _running = CheckAsync(members);
    }

    private async Task CheckAsync(List<Member> members)
    {
        var peers = await Task.WhenAll(members.Order(Member.AgeOrdering).Select(AskAsync))
            .ConfigureAwait(false);
        _peers = peers.ToDictionary(peer => peer.Node);
        var obstacle = FindObstacle(peers);
        if (obstacle is not null && obstacle != _obstacle)
            services.Warnings.Add(LogId.AggregatesMismatched, obstacle);
        _obstacle = obstacle;
        _first.TrySetResult();
    }

    // The oldest instance's number of shards wins, so that a misconfigured instance does not stop the others.
    private string? FindObstacle(Peer[] oldestFirst)
    {
        if (Array.Find(oldestFirst, peer => peer.HasEntities) is { } mixed)
            return $"The aggregate '{Type.Name}' takes no calls, because the instance at "
                + $"{mixed.Node.Address} has the shard region '{Type.Options.Region}'. To take its entities "
                + "over, stop all instances with that region. Otherwise give the aggregate another Region.";

        return Array.Find(oldestFirst, peer => peer.Shards > 0) is { } oldest
            && oldest.Shards != Type.Options.Shards
            ? $"The aggregate '{Type.Name}' takes no calls at this instance, which has {Type.Options.Shards} "
                + $"shards for it, while the one at {oldest.Node.Address} has {oldest.Shards}. Give all "
                + "instances the same Shards."
            : null;
    }

    private async Task<Peer> AskAsync(Member member)
    {
        var peer = _peers.GetValueOrDefault(member.UniqueAddress) ?? new Peer(member.UniqueAddress, false, 0);
        var actors = new MemberActors(system, member.Address, Timeout);
        if (await HasEntitiesAsync(actors).ConfigureAwait(false) is not { } hasEntities) return peer;

        peer = peer with { HasEntities = hasEntities };
        if (peer.Shards > 0) return peer;

        var identity = await actors.IdentifyAsync(InstanceActor.Name).ConfigureAwait(false);
        if (identity?.Subject is not { } it) return peer;

        var shards = await InstanceActor.AskShardsAsync(it, Type.Name, Timeout).ConfigureAwait(false);
        return peer with { Shards = shards };
    }

    // Akka keeps replicators, proxies and coordinators beside the regions. Only a region has a coordinator.
    private async Task<bool?> HasEntitiesAsync(MemberActors actors)
    {
        var region = $"{_guardian}/{Uri.EscapeDataString(Type.Options.Region)}";
        var hasActor = await actors.HasAsync(region).ConfigureAwait(false);
        return hasActor is true
            ? await actors.HasAsync($"{region}Coordinator").ConfigureAwait(false)
            : hasActor;
    }

    private sealed record Peer(UniqueAddress Node, bool HasEntities, int Shards);
}
