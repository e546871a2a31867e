using Akka.Actor;

namespace RaftAkka.AkkaInternals;

/// <summary>A reference without a mailbox, which handles each message on the sender's thread.</summary>
internal abstract class ActorlessRef : MinimalActorRef
{
    public abstract override IActorRefProvider Provider { get; }

    protected abstract override void TellInternal(object message, IActorRef sender);
}
