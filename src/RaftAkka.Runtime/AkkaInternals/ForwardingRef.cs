using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace RaftAkka.AkkaInternals;

/// <summary>Has the path of another reference, and so equals it. A watch reaches that reference.</summary>
/// <param name="target">A reference for which <see cref="ActorAccess.IsOfAkka"/> is true.</param>
internal abstract class ForwardingRef(IActorRef target) : ActorlessRef
{
    private readonly IInternalActorRef _target = (IInternalActorRef)target;

    public override ActorPath Path => _target.Path;

    public override IActorRefProvider Provider => _target.Provider;

    protected IActorRef Target => _target;

    public override void SendSystemMessage(ISystemMessage message) => _target.SendSystemMessage(message);
}
