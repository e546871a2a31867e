using Akka.Actor;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Detects whether a persistent actor is processing commands now. While it recovers, and while it waits for a
/// <c>Persist</c>, Akka stashes them instead.
/// </summary>
internal static class StashProbe
{
    /// <summary>
    /// Gives the actor a message that its own handlers do not get. Call it only on the actor's thread,
    /// between two messages.
    /// </summary>
    public static bool IsStashed(LocalCell cell, Envelope probe)
    {
        var behaviour = new Behaviour();
        cell.BecomeStacked(behaviour.Receive);
        cell.Invoke(probe);
        cell.UnbecomeStacked();
        return !behaviour.HasReceived;
    }

    private sealed class Behaviour
    {
        public bool HasReceived { get; private set; }

        public bool Receive(object _) => HasReceived = true;
    }
}
