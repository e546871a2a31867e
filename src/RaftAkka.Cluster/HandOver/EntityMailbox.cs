using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Entities;
using AkkaSettings = Akka.Actor.Settings;

namespace RaftAkka.Cluster.HandOver;

/// <summary>
/// The mailbox of actors with a stash. An entity of Cluster Sharding gets an <see cref="EntityQueue"/>, and
/// every other actor gets Akka's queue. <c>reference.conf</c> names this class.
/// </summary>
internal sealed class EntityMailbox(AkkaSettings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<UnboundedDequeMessageQueue>
{
    private readonly ShardingPaths _paths = new(settings);

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) =>
        ActorTree.IsLocalActor(owner) && _paths.IsEntity(owner.Path)
            ? new EntityQueue(owner)
            : new UnboundedDequeMessageQueue();
}
