using Akka.Actor;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Inbound;

/// <summary>
/// Connects a client to a server in the same process, without a socket and without serialization. Each side
/// sees the other's actors only through references of this link, so every request passes the access check.
/// </summary>
/// <param name="sessions">The actor to which clients connect.</param>
/// <param name="access">What the client may do.</param>
internal sealed class LocalLink(ICanTell sessions, AccessCheck access) : ICanTell
{
    public void Tell(object message, IActorRef sender) =>
        sessions.Tell(access.Admit(message), Across(sender, access, isServer: false));

    private static IActorRef? Across(IActorRef? actor, AccessCheck access, bool isServer) =>
        actor is { } known && ActorAccess.IsOfAkka(known) && !known.IsNobody()
            ? new LinkedRef(known, access, isServer)
            : ActorRefs.NoSender;

    // It equals its actor, because references compare their paths.
    private sealed class LinkedRef(IActorRef actor, AccessCheck access, bool isServer) : ForwardingRef(actor)
    {
        protected override void TellInternal(object message, IActorRef sender) =>
            Target.Tell(isServer ? access.Admit(message) : message, Across(sender, access, !isServer));
    }
}
