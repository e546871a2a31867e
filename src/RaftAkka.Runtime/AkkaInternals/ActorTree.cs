using Akka.Actor;

namespace RaftAkka.AkkaInternals;

/// <summary>Looks at the actors of this process without sending them a message.</summary>
internal static class ActorTree
{
    public static IActorRef UserGuardianOf(ExtendedActorSystem system) => system.Guardian;

    public static IActorRef SystemGuardianOf(ExtendedActorSystem system) => system.SystemGuardian;

    /// <summary>False for a remote actor, and for a reference without a mailbox.</summary>
    public static bool IsLocalActor(ICanTell? receiver) => receiver is ActorRefWithCell;

    /// <returns>Null unless the reference is that of a local actor.</returns>
    public static Props? PropsOf(IActorRef actor) => (actor as ActorRefWithCell)?.Underlying.Props;

    /// <summary>Includes the children that are deployed on other nodes.</summary>
    public static IEnumerable<IActorRef> ChildrenOf(IActorRef? parent) =>
        (parent as ActorRefWithCell)?.Children ?? [];

    /// <returns>Null unless the parent has such a child in this process.</returns>
    public static IActorRef? ChildOf(IActorRef? parent, string name) =>
        (parent as ActorRefWithCell)?.GetSingleChild(name) as ActorRefWithCell;

    public static bool HasStopped(IActorRef localActor) =>
        ((ActorRefWithCell)localActor).Underlying.IsTerminated;
}
