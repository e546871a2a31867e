using Akka.Actor;

namespace RaftAkka.AkkaInternals;

/// <summary>Operations on a local or remote actor reference that <c>IActorRef</c> does not expose.</summary>
internal static class ActorAccess
{
    /// <summary>False for a class that only implements <see cref="IActorRef"/>, such as a mock.</summary>
    public static bool IsOfAkka(IActorRef? actor) => actor is IInternalActorRef;

    public static bool IsLocal(IActorRef actor) => actor is IInternalActorRef { IsLocal: true };

    /// <summary>The actor system in this process that has created or resolved the reference.</summary>
    public static ActorSystem SystemOf(IActorRef actor) =>
        ((IInternalActorRef)actor).Provider.Guardian.Underlying.System;

    /// <summary>Stops an actor before its next message, without a request to its parent.</summary>
    public static void Stop(IActorRef actor) => ((IInternalActorRef)actor).Stop();

    /// <summary>Restarts an actor before its next message. Its supervisor notices nothing.</summary>
    public static void Restart(IActorRef actor, Exception cause)
    {
        ((IInternalActorRef)actor).Suspend();
        ((IInternalActorRef)actor).Restart(cause);
    }
}
