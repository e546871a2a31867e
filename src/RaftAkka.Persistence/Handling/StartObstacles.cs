using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Lets the views of an actor system delay the readiness of its node, so that neither package depends on the
/// other.
/// </summary>
internal sealed class StartObstacles : IExtension
{
    private readonly ConcurrentQueue<Func<string?>> _checks = new();

    public static StartObstacles Of(ActorSystem system) => system.WithExtension<StartObstacles, Provider>();

    /// <param name="check">Says why the node is not ready yet, or returns null.</param>
    public void Add(Func<string?> check) => _checks.Enqueue(check);

    public string? Find() => _checks.Select(check => check()).FirstOrDefault(found => found is not null);

    private sealed class Provider : ExtensionIdProvider<StartObstacles>
    {
        public override StartObstacles CreateExtension(ExtendedActorSystem system) => new();
    }
}
