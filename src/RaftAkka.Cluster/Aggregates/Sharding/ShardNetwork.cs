using System.Globalization;
using Akka;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Routing;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>What the classes of one instance share to reach their shards.</summary>
/// <param name="System">The instance.</param>
/// <param name="Replies">The <see cref="InstanceActor"/>.</param>
/// <param name="Stages">How far the members have started.</param>
/// <param name="Closed">The members whose connection has closed.</param>
/// <param name="Release">Whether this instance's release may run its aggregates.</param>
internal sealed record InstanceNetwork(
    ExtendedActorSystem System, IActorRef Replies, StartStages Stages, ClosedConnections Closed,
    ReleaseGate Release);

/// <summary>Carries the messages of one class through Akka. Thread-safe.</summary>
internal sealed class ShardNetwork : IShardNetwork
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan EntryInterval = TimeSpan.FromMilliseconds(250);

    private static readonly Postponed Joining = new("This instance has not joined its cluster yet.");

    // Short, because the region knows the address at once, but replies only after it has looked for the
    // shard's actor.
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromMilliseconds(20);

    private readonly InstanceNetwork _instance;
    private readonly AkkaRegion _region;
    private readonly RegionEntry _entry;
    private readonly PeerCheck _peers;
    private readonly Akka.Cluster.Cluster _cluster;
    private readonly CoordinatedShutdown _shutdown;
    private readonly string _standIn;
    private readonly string[] _shardNames;
    private readonly IActorRef _probeAnswers;
    private volatile HashSet<UniqueAddress> _withStandIn = [];

    public ShardNetwork(InstanceNetwork instance, AggregateType type, AkkaRegion region, PeerCheck peers)
    {
        var system = instance.System;
        (_instance, _region, _peers, _entry) = (instance, region, peers, new RegionEntry(system, region));
        (_cluster, _shutdown) = (Akka.Cluster.Cluster.Get(system), CoordinatedShutdown.Get(system));
        _standIn = StandInShard.NameOf(type.Name);
        _shardNames = [.. Enumerable.Range(0, type.Options.Shards).Select(NameOf)];
        var name = $"raft-probes-{type.Name}";
        _probeAnswers = system.SystemActorOf(Props.Create<ProbeActor>(this).WithDeploy(Deploy.Local), name);
        _shutdown.AddTask(CoordinatedShutdown.PhaseBeforeClusterShutdown, name, async () =>
        {
            await _entry.ChangeAsync().ConfigureAwait(false);
            _ = WatchEntryAsync();
            return Done.Instance;
        });
    }

    public event Action<int>? ProbeAnswered;

    /// <summary>Is raised when the attempts of all open calls may be lost.</summary>
    public event Action? EntryChanged;

    /// <summary>Why this instance must not make calls; null if it may.</summary>
    public string? Obstacle => _instance.Release.Refusal ?? _region.Collision ?? _peers.Obstacle;

    public Outcome? Refusal => Obstacle is { } obstacle
        ? new Failed(AggregateFailure.Unavailable, obstacle)
        : _peers.First.IsCompleted ? null : Joining;

    public bool AreAllReachable => _cluster.State.Unreachable.Count == 0;

    // No probes during shutdown: a probe can wait in the region's buffer, and the region stops only when that
    // is empty.
    public bool CanProbe => !_entry.IsOwn || _shutdown.ShutdownReason is null;

    private List<Member> Hosts =>
        [.. _cluster.State.Members.Where(
            member => member.Status == MemberStatus.Up && _region.HasRole(member))];

    public void Send(int shard, AggregateRequest request, string? standIn) =>
        Tell(new RequestEnvelope(_shardNames[shard], request), standIn, _instance.Replies);

    public void Send(int shard, DueNotice notice, string? standIn) =>
        Tell(new NoticeEnvelope(_shardNames[shard], notice), standIn, ActorRefs.NoSender);

    public async Task<bool> AwaitsRetryAsync(int shard, DueNotice message, string? standIn)
    {
        var question = new RetryQuestion(_shardNames[shard], message);
        var answer = TargetOf(standIn).Ask<RetryAnswer>(question, AnswerTimeout);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully && (await answer.ConfigureAwait(false)).AwaitsRetry;
    }

    public void Probe(int shard) => _entry.Region.Tell(new ShardProbe(shard), _probeAnswers);

    public async Task<ShardHome?> FindHomeAsync(int shard)
    {
        if (!_entry.IsOwn) return await SearchHomeAsync(shard).ConfigureAwait(false);

        var answer = _region.Actor.Ask<EntityLocation>(
            new GetEntityLocation(_shardNames[shard], LookupTimeout), AnswerTimeout);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!answer.IsCompletedSuccessfully) return null;

        var home = (await answer.ConfigureAwait(false)).ShardRegion;
        if (home == _cluster.SelfAddress) return await ExamineAsync(shard, home).ConfigureAwait(false);
        if (!home.HasGlobalScope) return await SearchHomeAsync(shard).ConfigureAwait(false);

        return _instance.Closed.Contains(home) ? new ClosedHome($"{home}") : new ConnectedHome($"{home}");
    }

    public async Task<IReadOnlyList<StandIn>> FindStandInsAsync(TimeSpan timeout)
    {
        // An instance that has always been alone has no other instance to fail over from.
        if (!_instance.Stages.HasHadPeer) return [];

        var hosts = Hosts.FindAll(member => !_instance.Closed.Contains(member.Address));
        var answers =
            await Task.WhenAll(hosts.Select(host => ActorsOf(host, timeout).IdentifyAsync(_standIn)))
            .ConfigureAwait(false);

        // An instance that does not answer counts only if its stand-in has answered before. In Akka's
        // untrusted mode, it never answers.
        var known = _withStandIn;
        var found = hosts.Zip(answers, (host, answer) => (Node: host.UniqueAddress, Answer: answer))
            .Where(one => one.Answer is null ? known.Contains(one.Node) : one.Answer.Subject is not null)
            .ToList();
        _withStandIn = [.. found.Select(one => one.Node)];
        return [.. found.Select(
            one => new StandIn($"{one.Node.Address}/system/{_standIn}", Answers: one.Answer is not null))];
    }

    public async Task<string?> FindCauseAsync()
    {
        var hosts = Hosts;
        var haveRegion = await Task.WhenAll(
            hosts.Select(host => ActorsOf(host, AnswerTimeout).HasAsync(_region.Path))).ConfigureAwait(false);
        if (Array.IndexOf(haveRegion, false) is >= 0 and var lacking)
            return $"The instance at {hosts[lacking].Address} does not have this aggregate. Add it there, or "
                + "name a role that this instance lacks in akka.cluster.sharding.role.";

        return hosts is [] && _region.Role is not ""
            ? $"No instance with the role '{_region.Role}' is up. Start one."
            : null;
    }

    private static string NameOf(int shard) => shard.ToString(CultureInfo.InvariantCulture);

    // After a crash, the coordinator may be gone. And even if it runs, it places no shard until the crashed
    // member is removed, or until an interrupted move has timed out. So this asks the instances.
    private async Task<ShardHome?> SearchHomeAsync(int shard)
    {
        var closed = Hosts.Find(host => _instance.Closed.Contains(host.Address));
        var others = _cluster.State.Members
            .Where(member => member.Status is MemberStatus.Up or MemberStatus.Leaving)
            .Where(member => _region.HasRole(member) && !_instance.Closed.Contains(member.Address)).ToList();
        var path = PathOf(shard);
        var haveShard =
            await Task.WhenAll(others.Select(host => ActorsOf(host, AnswerTimeout).HasAsync(path)))
            .ConfigureAwait(false);
        if (Array.IndexOf(haveShard, true) is >= 0 and var at)
            return await ExamineAsync(shard, others[at].Address).ConfigureAwait(false);

        return closed is not null && Array.TrueForAll(haveShard, has => has is false)
            ? new ClosedHome($"{closed.Address}")
            : new NoHome();
    }

    // A region stops delivering to its shard once a move has begun. The shard's actor still takes requests
    // until it drains, so probe it directly.
    private async Task<ShardHome> ExamineAsync(int shard, Address home)
    {
        var actor = $"{home}/system/{PathOf(shard)}";
        Task answer = TargetOf(actor).Ask<AggregateReply>(new ShardProbe(shard), AnswerTimeout / 2);
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully ? new UntoldHome(actor) : new DrainingHome();
    }

    // Keeps checking the entry region, because the instance that hosts it may stop too. The loop ends when
    // this instance leaves the cluster, because its handlers have ended by then.
    private async Task WatchEntryAsync()
    {
        while (_cluster is { IsTerminated: false, SelfMember.Status: MemberStatus.Up })
        {
            await Task.Delay(EntryInterval).ConfigureAwait(false);
            if (await _entry.ChangeAsync().ConfigureAwait(false)) EntryChanged?.Invoke();
        }
    }

    private string PathOf(int shard) => $"{_region.Path}/{_shardNames[shard]}";

    private MemberActors ActorsOf(Member member, TimeSpan timeout) =>
        new(_instance.System, member.Address, timeout);

    private ICanTell TargetOf(string? standIn) =>
        standIn is null ? _entry.Region : _instance.System.ActorSelection(standIn);

    private void Tell(ShardEnvelope message, string? standIn, IActorRef? sender) =>
        TargetOf(standIn).Tell(message, sender);

    private sealed class ProbeActor(ShardNetwork network) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is AggregateReply reply) network.ProbeAnswered?.Invoke((int)reply.CallId);
            else Unhandled(message);
        }
    }
}
