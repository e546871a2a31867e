using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Lifetime;

/// <summary>Adds the readiness checks of an Akka cluster member to a node's health.</summary>
internal sealed class Readiness : IExtension
{
    private static readonly ProblemCode Member = new("cluster-member");

    private readonly ActorSystem _system;
    private readonly NodeHealth _health;

    private Readiness(ActorSystem system)
    {
        (_system, _health) = (system, NodeRuntime.Of(system).Health);
        if (!NodeRuntime.Of(system).IsClientOnly)
        {
            _health.Add(MembershipProblems);
            _health.Add(WaitingParts.Of(system).FindAllAsync);
        }

        _health.Add(() => ShardCounts.Of(system).Problems);

        // Akka.Remote can have certificates of its own.
        _health.Add(() => RaftHost.Of(system).Certificates.Problems);
    }

    /// <summary>
    /// Reports the node's problems. The first call adds the checks, because a probe can arrive before the
    /// actors start, and a node without checks would look ready.
    /// </summary>
    public static Task<ProblemReport> ReportAsync(ActorSystem system, CancellationToken stop) =>
        system.WithExtension<Readiness, Provider>()._health.ReportAsync(stop);

    /// <inheritdoc cref="NodeHealth.PeekAsync"/>
    public static Task<ProblemReport> PeekAsync(ActorSystem system, CancellationToken stop) =>
        system.WithExtension<Readiness, Provider>()._health.PeekAsync(stop);

    /// <summary>Whether the node is ready now, or has reported ready to an earlier probe.</summary>
    public static Task<bool> HasBeenReadyAsync(ActorSystem system) =>
        system.WithExtension<Readiness, Provider>()._health.HasBeenReadyAsync();

    private IEnumerable<Problem> MembershipProblems()
    {
        if (RaftFormation.Get(_system).Obstacle is { } obstacle) return [Member.NotReady(obstacle)];

        var status = Akka.Cluster.Cluster.Get(_system).SelfMember.Status;
        var text = $"This node's status in the Akka cluster is {status}, not Up.";
        return status == MemberStatus.Up ? [] : [new Problem(Member, ProblemSeverity.DelaysStart, text)];
    }

    private sealed class Provider : ExtensionIdProvider<Readiness>
    {
        public override Readiness CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
