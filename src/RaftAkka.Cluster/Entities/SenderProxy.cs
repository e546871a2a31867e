using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace RaftAkka.Cluster.Entities;

/// <summary>Stands for a sender: it has its path, and so equals it. Only its <c>Tell</c> differs.</summary>
internal abstract class SenderProxy(IActorRef sender) : MinimalActorRef
{
    public override ActorPath Path => Target.Path;

    public override IActorRefProvider Provider => Target.Provider;

    public override bool IsLocal => Target.IsLocal;

    protected IInternalActorRef Target { get; } = (IInternalActorRef)Unwrap(sender);

    public static IActorRef Unwrap(IActorRef sender) => sender is SenderProxy proxy ? proxy.Target : sender;

    public override void SendSystemMessage(ISystemMessage message) => Target.SendSystemMessage(message);

    public override void Stop() => Target.Stop();
}
