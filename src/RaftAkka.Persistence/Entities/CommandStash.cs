using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Event;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Returns the commands that Akka has stashed for a persistent actor to its mailbox. After a <c>Persist</c>
/// or an <c>UnstashAll</c>, Akka returns one to the front for each command that the actor handles. A restart
/// would put the others ahead of that one, so probes fetch them in order. Use it on the actor's thread.
/// </summary>
internal sealed class CommandStash(LocalCell cell)
{
    private static readonly Envelope Probe = new(ProbeMessage.Instance, ActorRefs.Nobody);

    private IMessageQueue Queue => cell.Queue;

    private IDequeBasedMessageQueueSemantics Front => (IDequeBasedMessageQueueSemantics)Queue;

    /// <returns>False if the actor is recovering or waits for a <c>Persist</c>. It must then stop.</returns>
    public bool TryEmpty()
    {
        var hasFirst = Queue.TryDequeue(out var first);
        MarkFront();
        var takesCommands = !StashProbe.IsStashed(cell, Probe);
        FetchUpToMark();
        if (hasFirst) Front.EnqueueFirst(first);
        return takesCommands;
    }

    public void MarkFront() => Front.EnqueueFirst(Probe);

    /// <summary>Removes the mark. If Akka has returned a command since then, fetches all others.</summary>
    /// <returns>The number of commands that have returned.</returns>
    public int FetchUpToMark()
    {
        var taken = new Stack<Envelope>();
        while (Queue.TryDequeue(out var next) && next.Message is not ProbeMessage)
        {
            taken.Push(next);
            StashProbe.IsStashed(cell, Probe);
        }

        foreach (var envelope in taken) Front.EnqueueFirst(envelope);
        return taken.Count;
    }

    private sealed class ProbeMessage : IDeadLetterSuppression
    {
        public static readonly ProbeMessage Instance = new();
    }
}
