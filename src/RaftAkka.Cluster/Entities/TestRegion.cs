using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>Takes the place of a shard region in a test without a cluster.</summary>
public static class TestRegion
{
    /// <summary>
    /// Starts an actor that gives messages and reminders to the entities of a shard type. As a region does,
    /// it starts an entity for its first message, and again after it has stopped or passivated.
    /// </summary>
    /// <param name="system">The actor system of the test.</param>
    /// <param name="typeName">The name of the shard type.</param>
    /// <param name="create">Makes the entity with an id.</param>
    /// <param name="extractor">Finds the entity of a message.</param>
    public static IActorRef Start(
        ActorSystem system, string typeName, Func<string, Props> create, IMessageExtractor extractor)
    {
        ArgumentNullException.ThrowIfNull(system);
        var region = system.ActorOf(Props.Create(() => new Region(create, extractor)));
        RaftReminders.Get(system).RegisterEntities(typeName, region);
        return region;
    }

    private sealed class Region(Func<string, Props> create, IMessageExtractor extractor) : UntypedActor
    {
        private readonly Dictionary<string, IActorRef> _entities = new(StringComparer.Ordinal);

        // The messages that wait for the successor of a passivating entity.
        private readonly Dictionary<IActorRef, List<Envelope>> _passivating = [];

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Passivate passivate:
                    if (_passivating.TryAdd(Sender, [])) Sender.Tell(passivate.StopMessage);
                    break;
                case Stopped stopped:
                    _entities.Remove(stopped.Id, out var entity);
                    _passivating.Remove(entity!, out var waiting);
                    waiting?.ForEach(one => Deliver(stopped.Id, one.Message, one.Sender));
                    break;
                case Reminder { Recipient.EntityId: { } id }:
                    Deliver(id, message, Sender);
                    break;
                case ShardingEnvelope envelope:
                    Deliver(envelope.EntityId, envelope.Message, Sender);
                    break;
                case var _ when extractor.EntityId(message) is { } id:
                    Deliver(id, extractor.EntityMessage(message)!, Sender);
                    break;
                default:
                    Unhandled(message);
                    break;
            }
        }

        private void Deliver(string id, object message, IActorRef sender)
        {
            if (!_entities.TryGetValue(id, out var entity))
            {
                entity = _entities[id] = Context.ActorOf(create(id), Uri.EscapeDataString(id));
                Context.WatchWith(entity, new Stopped(id));
            }

            if (_passivating.TryGetValue(entity, out var waiting)) waiting.Add(new Envelope(message, sender));
            else entity.Tell(message, sender);
        }

        private sealed record Stopped(string Id);
    }
}
