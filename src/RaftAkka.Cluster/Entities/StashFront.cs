using Akka.Actor;

namespace RaftAkka.Cluster.Entities;

/// <summary>Chooses a persistent actor's next message.</summary>
internal static class StashFront
{
    /// <summary>
    /// Makes the actor get a message when its present handler and write have ended. <c>UnstashAll</c> puts it
    /// ahead of the commands that Akka has stashed, and the application's own stash stays as it is.
    /// </summary>
    public static void DeliverNext(this IStash stash, object message, IActorRef sender)
    {
        var ofApplication = stash.ClearStash();
        stash.Prepend([new Envelope(message, sender)]);
        stash.UnstashAll();
        stash.Prepend(ofApplication);
    }
}
