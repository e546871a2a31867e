using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Lets a shard region that has switched from Akka's default <c>state-store-mode</c>, <c>persistence</c>, to
/// <c>ddata</c> find its remembered shards. In <c>ddata</c> mode, a different actor recovers the
/// coordinator's persistence id, and ignores the old events. Akka's migration guide binds an adapter to those
/// events, but a binding would break every region that keeps the old mode. So the journal applies that
/// adapter only for the new actor.
/// </summary>
internal static class RememberedShards
{
    private const string NewActor = "EventSourcedRememberEntitiesCoordinatorStore";

    // Both type names are taken from the HOCON in Akka's guide.
    private const string OldEvent = "Akka.Cluster.Sharding.ShardCoordinator+IDomainEvent";
    private const string Adapter = "Akka.Cluster.Sharding.OldCoordinatorStateMigrationEventAdapter";

    /// <param name="actor">The actor that recovers.</param>
    /// <param name="deliver">Delivers an event to that actor.</param>
    public static Action<IPersistentRepresentation> Adapt(
        IActorRef? actor, Action<IPersistentRepresentation> deliver) =>
        actor is not null && ActorTree.PropsOf(actor)?.Type.Name is NewActor ? Adapting(deliver) : deliver;

    private static Action<IPersistentRepresentation> Adapting(Action<IPersistentRepresentation> deliver)
    {
        if (Find(OldEvent) is not { } old || Find(Adapter) is not { } type) return deliver;

        var adapter = (IEventAdapter)Activator.CreateInstance(type)!;
        return stored =>
        {
            if (!old.IsInstanceOfType(stored.Payload)) deliver(stored);
            else
                foreach (var shard in adapter.FromJournal(stored.Payload, stored.Manifest).Events)
                    deliver(stored.WithPayload(shard));
        };
    }

    private static Type? Find(string name) => Type.GetType($"{name}, Akka.Cluster.Sharding");
}
