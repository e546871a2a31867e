using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Formation;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Lifetime;

/// <summary>Adds to the health of a node what a member of an Akka cluster needs before it can serve.</summary>
internal sealed class Readiness : IExtension
{
    private static readonly TimeSpan RegionTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly ProblemCode Member = new("cluster-member");

    private readonly ActorSystem _system;
    private readonly NodeHealth _health;

    private Readiness(ActorSystem system)
    {
        (_system, _health) = (system, NodeRuntime.Of(system).Health);
        _health.Add(MembershipProblems);

        // Akka.Remote can have certificates of its own.
        _health.Add(() => RaftHost.Of(system).Certificates.Problems);
        _health.Add(RegionProblemsAsync);
    }

    /// <summary>
    /// The first call adds the checks. A probe can come before the start of the actors, and must not find a
    /// node without checks ready.
    /// </summary>
    public static Task<ProblemReport> ReportAsync(ActorSystem system, CancellationToken stop) =>
        system.WithExtension<Readiness, Provider>()._health.ReportAsync(stop);

    private IEnumerable<Problem> MembershipProblems()
    {
        if (RaftFormation.Get(_system).Obstacle is { } obstacle) return [Member.NotReady(obstacle)];

        var status = Akka.Cluster.Cluster.Get(_system).SelfMember.Status;
        var text = $"This node's status in the Akka cluster is {status}, not Up.";
        return status == MemberStatus.Up ? [] : [new Problem(Member, ProblemSeverity.DelaysStart, text)];
    }

    private async Task<IEnumerable<Problem>> RegionProblemsAsync(CancellationToken stop)
    {
        if (_health.WasReady || !_system.HasExtension<ClusterSharding>()) return [];

        var sharding = ClusterSharding.Get(_system);
        foreach (var type in sharding.ShardTypeNames)
        {
            var text = $"The shard region '{type}' has not reached its coordinator yet.";
            if (!await HasCoordinatorAsync(sharding.ShardRegion(type)).ConfigureAwait(false))
                return [new Problem(new ProblemCode("region"), ProblemSeverity.DelaysStart, text)];
        }

        return [];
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
