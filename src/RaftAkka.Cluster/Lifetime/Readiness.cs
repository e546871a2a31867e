using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Formation;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Lifetime;

/// <summary>Whether a node should get requests: from when it can serve them until its stop begins.</summary>
internal sealed class Readiness : IExtension
{
    private static readonly TimeSpan RegionTimeout = TimeSpan.FromMilliseconds(500);

    private readonly ActorSystem _system;
    private volatile bool _wasReady;

    private Readiness(ActorSystem system) => _system = system;

    /// <summary>Whether a caller has been told that the node is ready.</summary>
    public bool WasReady => _wasReady;

    public static Readiness Of(ActorSystem system) => system.WithExtension<Readiness, Provider>();

    /// <summary>Why the node is not ready; null if it is.</summary>
    /// <param name="findServerProblem">The same for the Raft servers in this process.</param>
    public async Task<string?> FindProblemAsync(Func<Task<string?>> findServerProblem)
    {
        var problem = RaftFormation.Get(_system).Obstacle ?? StopProblem()
            ?? await findServerProblem().ConfigureAwait(false);

        // Only at the start. While a coordinator moves, all nodes would be not ready at once.
        if (!_wasReady) problem ??= await FindStartProblemAsync().ConfigureAwait(false);

        problem ??= StopProblem();
        if (problem is null) _wasReady = true;
        return problem;
    }

    private string? StopProblem() => NodeRuntime.Of(_system).IsStopping ? "This node is stopping." : null;

    private async Task<string?> FindStartProblemAsync()
    {
        var status = Akka.Cluster.Cluster.Get(_system).SelfMember.Status;
        if (status != MemberStatus.Up) return $"This node's status in the Akka cluster is {status}, not Up.";
        if (StartObstacles.Of(_system).Find() is { } obstacle) return obstacle;
        if (!_system.HasExtension<ClusterSharding>()) return null;

        var sharding = ClusterSharding.Get(_system);
        foreach (var type in sharding.ShardTypeNames)
            if (!await HasCoordinatorAsync(sharding.ShardRegion(type)).ConfigureAwait(false))
                return $"The shard region '{type}' has not reached its coordinator yet.";
        return null;
    }

    // A region passes this question on to its coordinator, and without one it names no region.
    private static async Task<bool> HasCoordinatorAsync(IActorRef region)
    {
        try
        {
            var answer = await region.Ask<CurrentRegions>(GetCurrentRegions.Instance, RegionTimeout)
                .ConfigureAwait(false);
            return answer.Regions.Count > 0;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    private sealed class Provider : ExtensionIdProvider<Readiness>
    {
        public override Readiness CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
