using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>Takes the place of a shard region in a test without a cluster.</summary>
public static class TestRegion
{
    private const string Mailbox = "akka.actor.mailbox.raft-test-region";

    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Starts an actor that delivers messages and reminders to the entities of a shard type. Like a real
    /// region, it starts an entity on its first message, and again after it has stopped or passivated. An
    /// erase also reaches its entities.
    /// </summary>
    /// <param name="system">The actor system of the test.</param>
    /// <param name="typeName">The name of the shard type.</param>
    /// <param name="create">Makes the entity with an id.</param>
    /// <param name="extractor">Finds the entity of a message.</param>
    public static IActorRef Start(
        ActorSystem system, string typeName, Func<string, Props> create, IMessageExtractor extractor)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentException.ThrowIfNullOrEmpty(typeName);
        var guardian = ((Guardian)system.RegisterExtension(new GuardianProvider())).Actor;
        var parent = ChildOf(guardian, Props.Create<Parent>(), Uri.EscapeDataString(typeName));
        var region = ChildOf(parent, Props.Create(() => new Region(create, extractor)), "shard");
        RaftReminders.Get(system).RegisterEntities(typeName, region);
        return region;
    }

    /// <summary>Stops an entity if it runs, so that it recovers for its next message.</summary>
    /// <param name="region">The actor from <see cref="Start"/>.</param>
    /// <param name="entityId">The entity's id.</param>
    public static void Passivate(IActorRef region, string entityId) =>
        region.Tell(new StopEntity(entityId), ActorRefs.NoSender);

    private static IActorRef ChildOf(IActorRef parent, Props props, string name) =>
        parent.Ask<IActorRef>(new StartChild(props, name), WaitMax).GetAwaiter().GetResult();

    private sealed record StartChild(Props Props, string Name);

    private sealed record StopEntity(string Id);

    // RaftAkka identifies an entity by its path, so test entities use Akka's paths:
    // /system/sharding/TYPE/SHARD/ID.
    private sealed record Guardian(IActorRef Actor) : IExtension;

    private sealed class GuardianProvider : ExtensionIdProvider<Guardian>
    {
        public override Guardian CreateExtension(ExtendedActorSystem system)
        {
            system.Settings.InjectTopLevelFallback(ConfigurationFactory.FromResource(
                "RaftAkka.Cluster.Entities.reference.conf", typeof(TestRegion).Assembly));
            var name = system.Settings.Config.GetString("akka.cluster.sharding.guardian-name", "sharding");
            var actor = system.SystemActorOf(Props.Create<Parent>(), name);

            // As real entities do, these stop before the journal.
            CoordinatedShutdown.Get(system).AddTask(
                CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "stop-test-regions", async () =>
                {
                    await actor.GracefulStop(WaitMax).ConfigureAwait(false);
                    return Akka.Done.Instance;
                });
            return new Guardian(actor);
        }
    }

    private sealed class Parent : ReceiveActor
    {
        public Parent() => Receive<StartChild>(start => Sender.Tell(Context.Child(start.Name).IsNobody()
            ? Context.ActorOf(start.Props, start.Name)
            : new Status.Failure(new ArgumentException($"The region '{start.Name}' runs already."))));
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
                    Stop(Sender, passivate.StopMessage);
                    break;
                case StopEntity stop:
                    if (_entities.TryGetValue(stop.Id, out var running)) Stop(running, PoisonPill.Instance);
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

        private void Stop(IActorRef entity, object stopMessage)
        {
            if (_passivating.TryAdd(entity, [])) entity.Tell(stopMessage);
        }

        private void Deliver(string id, object message, IActorRef sender)
        {
            if (!_entities.TryGetValue(id, out var entity))
            {
                entity = _entities[id] = Context.ActorOf(PropsOf(id), Uri.EscapeDataString(id));
                Context.WatchWith(entity, new Stopped(id));
            }

            if (_passivating.TryGetValue(entity, out var waiting)) waiting.Add(new Envelope(message, sender));
            else entity.Tell(message, sender);
        }

        // Persistent entities get a special mailbox. With Akka's default, a passivation would overtake a
        // pending write and the commands that wait for it.
        private Props PropsOf(string id)
        {
            var props = create(id);
            var hasOwnMailbox = props.Deploy.Mailbox != Deploy.NoMailboxGiven;
            return props.Type.IsAssignableTo(typeof(Eventsourced)) && !hasOwnMailbox
                ? props.WithMailbox(Mailbox)
                : props;
        }

        private sealed record Stopped(string Id);
    }
}
