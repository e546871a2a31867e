using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// The answers of the <see cref="InterestActor"/>. Create it before the instance joins the cluster.
/// Thread-safe.
/// </summary>
internal sealed class OwnInterests : IExtension
{
    private readonly ConcurrentDictionary<string, ProjectionPlan> _started = new();
    private readonly List<IDeclaredPart> _declared;

    private OwnInterests(ExtendedActorSystem system)
    {
        _declared = system.Settings.Setup.Get<DeclaredParts>().GetOrElse(new()).All;
        if (system.Settings.HasCluster)
            system.SystemActorOf(
                Props.Create<InterestActor>(this).WithDeploy(Deploy.Local), InterestActor.Name);
    }

    public static OwnInterests Of(ActorSystem system) => system.WithExtension<OwnInterests, Provider>();

    public void Add(ProjectionPlan projection) => _started[projection.Name] = projection;

    /// <returns>
    /// "Starting", "NotRunning", or several lines: a <see cref="TypeInterest"/>, and then the listed types.
    /// </returns>
    public string Answer(string projection, StoredType stored)
    {
        if (_started.TryGetValue(projection, out var plan))
            return plan.Release?.Refusal is null
                ? $"{plan.Types.InterestIn(stored)}\n{string.Join('\n', plan.Types.ListedNames)}"
                : "NotRunning";

        var key = ReaderEntry.KeyOf(EventConsumer.Projection, projection);
        return _declared.Exists(part => part.Key == key) ? "Starting" : "NotRunning";
    }

    internal sealed class Provider : ExtensionIdProvider<OwnInterests>
    {
        public override OwnInterests CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
