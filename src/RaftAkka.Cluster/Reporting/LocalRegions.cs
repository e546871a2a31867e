using Akka.Actor;
using Akka.DependencyInjection;
using RaftAkka.Cluster.Aggregates.Sharding;

namespace RaftAkka.Cluster.Reporting;

/// <summary>Finds the classes of aggregates at this instance.</summary>
internal static class LocalRegions
{
    /// <summary>There are none before they have started, and in an actor system without a host.</summary>
    public static IEnumerable<AggregateRegion> Of(ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>() is { HasValue: true } setup
        && setup.Value.DependencyResolver.GetService<AggregateHost>() is { Regions.IsCompleted: true } host
            ? host.Regions.Result.Values
            : [];
}
