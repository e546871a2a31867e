using Akka.Actor;
using Akka.Dispatch.MessageQueues;
using Akka.Event;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.HandOver;

/// <summary>
/// Makes a <see cref="PoisonPill"/> wait its turn in a persistent entity. Sharding stops entities with it by
/// default, and Akka lets it overtake the stash: the reply of a running <c>Persist</c> and the commands
/// behind it would be lost at each hand-over and passivation.
/// </summary>
/// <remarks>
/// The entity gets an ordinary message in its place. While it recovers or persists, it stashes that message
/// behind the commands, and later returns it to this queue. The entity's own handlers never see it. So it is
/// like a stop message that the entity obeys at once: it waits neither for <c>PersistAsync</c> nor for a
/// stash that the entity fills itself, and does not reach the child of a <c>BackoffSupervisor</c>. Such
/// entities need a <c>HandOffStopMessage</c> of their own.
/// </remarks>
internal sealed class EntityQueue(IActorRef entity) : UnboundedDequeMessageQueue, IMessageQueue
{
    // Akka calls this only on the entity's thread, between two messages.
    bool IMessageQueue.TryDequeue(out Envelope envelope)
    {
        if (!TryDequeue(out envelope)) return false;
        if (envelope.Message is not (PoisonPill or StopInTurn)) return true;

        // The mailbox then ends this run, and begins another one if there are further messages.
        var stop = new Envelope(StopInTurn.Instance, envelope.Sender);
        if (LocalCell.Of(entity) is { } cell && StashProbe.IsStashed(cell, stop)) return false;

        envelope = new Envelope(PoisonPill.Instance, envelope.Sender);
        return true;
    }

    private sealed class StopInTurn : IDeadLetterSuppression
    {
        public static readonly StopInTurn Instance = new();
    }
}
