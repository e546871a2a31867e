using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Cluster.Formation;

/// <summary>One node of Akka.Cluster. Its name is <c>ADDRESS#UID</c>, so a restart changes it.</summary>
internal interface IAkkaNode
{
    string Name { get; }

    /// <summary>The members of this node's Akka cluster, with itself; none before it has joined.</summary>
    IReadOnlyDictionary<string, MemberStatus> Members { get; }

    /// <summary>Whether this node has been downed. That is final.</summary>
    bool IsDowned { get; }

    /// <summary>Begins a new Akka cluster. Like <see cref="Join"/>, it does nothing after a join.</summary>
    void JoinSelf();

    void Join(IEnumerable<string> seeds);

    void Down(string node);

    /// <summary>
    /// Lets Akka remove a downed member without waiting for its failure detector. Never for one that may be
    /// alive: it would not learn that it is down.
    /// </summary>
    void MarkDead(string node);
}

/// <inheritdoc/>
internal sealed class AkkaNode(Akka.Cluster.Cluster cluster) : ILinkedNode
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    private readonly CoordinatedShutdown _shutdown = CoordinatedShutdown.Get(cluster.System);
    private bool _hasJoined;
    private volatile ClusterEvent.CurrentClusterState? _lastStateWithoutDown;

    public string Name { get; } = NameOf(cluster.SelfUniqueAddress);

    // Akka fills this state one event at a time: each member, and then who has seen the gossip. In between,
    // a joining node would seem to be in a cluster without any of the roster's members.
    public IReadOnlyDictionary<string, MemberStatus> Members
    {
        get
        {
            var state = cluster.State;
            _hasJoined |= state.SeenBy.Count > 0;
            return _hasJoined
                ? state.Members.ToDictionary(member => NameOf(member.UniqueAddress), member => member.Status)
                : [];
        }
    }

    // The state's unreachable members include those that only other nodes miss.
    public IReadOnlySet<string> Missed => cluster.State.Members
        .Where(member => !cluster.FailureDetector.IsAvailable(member.Address))
        .Select(member => NameOf(member.UniqueAddress)).ToHashSet();

    public bool HostsServer { get; set; }

    public bool IsStopping => NodeRuntime.Of(cluster.System).IsStopping;

    public bool IsDowned =>
        _shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason || IsDownIn(cluster.State);

    public void JoinSelf() => cluster.Join(cluster.SelfAddress);

    // With its own address, which its earlier process may have had, the node would begin a cluster.
    public void Join(IEnumerable<string> seeds)
    {
        if (seeds.Select(AddressOf).Where(seed => seed != cluster.SelfAddress).ToList() is [_, ..] others)
            cluster.JoinSeedNodes(others);
    }

    // A join goes to the same actor, so untrusted-mode permits this path wherever a cluster works.
    public async Task<bool> ReachesAsync(string node)
    {
        var daemon = new RootActorPath(AddressOf(node)) / "system" / "cluster" / "core" / "daemon";
        Task answer = cluster.System.ActorSelection(daemon).ResolveOne(AnswerTimeout);
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully;
    }

    // Akka downs an address, which a new node may have by now.
    public void Down(string node)
    {
        if (Members.ContainsKey(node)) cluster.Down(AddressOf(node));
    }

    // Akka.Cluster takes a quarantined member for unreachable, and exchanges no more gossip with it.
    public void MarkDead(string node) =>
        cluster.System.EventStream.Publish(new QuarantinedEvent(AddressOf(node), UidOf(node)));

    // Each write asks several times. A state is immutable, so its members need only one search.
    private bool IsDownIn(ClusterEvent.CurrentClusterState state)
    {
        if (ReferenceEquals(state, _lastStateWithoutDown)) return false;

        var isDown = state.Members.Any(member =>
            member.Status == MemberStatus.Down && member.UniqueAddress == cluster.SelfUniqueAddress);
        if (!isDown) _lastStateWithoutDown = state;
        return isDown;
    }

    private static string NameOf(UniqueAddress node) => $"{node.Address}#{node.Uid}";

    public static Address AddressOf(string node) => Address.Parse(node[..node.LastIndexOf('#')]);

    private static int UidOf(string node) =>
        int.Parse(node.AsSpan(node.LastIndexOf('#') + 1), provider: null);
}
