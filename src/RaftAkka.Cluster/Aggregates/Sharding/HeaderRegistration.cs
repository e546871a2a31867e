using Akka.Actor;
using Akka.Event;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>One call of <c>AddEventHeaders</c>.</summary>
internal sealed record HeaderRegistration(Func<IServiceProvider, EventHeaders> Read)
{
    /// <summary>Adds the gate to this instance's readiness, and starts its checks.</summary>
    public HeaderSource Start(ActorSystem system, IServiceProvider services)
    {
        var gate = new HeaderGate(Logging.GetLogger(system, typeof(Aggregate)));
        NodeRuntime.Of(system).Health.Add(() => gate.Problem is { } problem ? [problem] : []);
        _ = new ReleaseCheck(new PeerReleases(system), gate).RunAsync(Akka.Cluster.Cluster.Get(system));
        return new HeaderSource(() => Read(services), () => gate.Obstacle);
    }
}
