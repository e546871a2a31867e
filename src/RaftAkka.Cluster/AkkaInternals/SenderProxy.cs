using Akka.Actor;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Cluster.AkkaInternals;

/// <summary>Stands for a sender: it has its path, and so equals it. Only its <c>Tell</c> differs.</summary>
internal abstract class SenderProxy(IActorRef sender) : ForwardingRef(Unwrap(sender))
{
    public override bool IsLocal => ActorAccess.IsLocal(Target);

    public static IActorRef Unwrap(IActorRef sender) => sender is SenderProxy proxy ? proxy.Target : sender;

    public override void Stop() => ActorAccess.Stop(Target);
}
