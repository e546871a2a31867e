using Akka.Actor;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Finds out whether a persistent actor takes commands now. While it recovers, and while it waits for a
/// <c>Persist</c>, Akka stashes them instead.
/// </summary>
internal static class StashProbe
{
    /// <summary>
    /// Gives the actor a message that its own handlers do not get. Call it only on the actor's thread,
    /// between two messages.
    /// </summary>
    public static bool IsStashed(ActorCell cell, Envelope probe)
    {
        var isReceived = false;
        cell.BecomeStacked(_ => isReceived = true);
        cell.Invoke(probe);
        cell.UnbecomeStacked();
        return !isReceived;
    }
}
