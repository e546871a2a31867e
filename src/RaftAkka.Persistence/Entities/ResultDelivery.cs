using Akka.Actor;
using Akka.Dispatch.MessageQueues;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Lets an entity that has erased itself handle the results before it restarts, ahead of all commands. A
/// result stays in the mailbox for the next state if the old one has no handler for it, or tries to store an
/// event. Use it on the actor's thread, while the mailbox is suspended.
/// </summary>
internal sealed class ResultDelivery(LocalCell cell, DequeWrapperMessageQueue queue, DroppedWrites writes)
{
    private readonly CommandStash _stash = new(cell);

    public enum Outcome
    {
        Handled,
        Unhandled,

        /// <summary>The actor waits for a write that the journal has dropped.</summary>
        TriedToWrite,

        /// <summary>The actor's supervisor decides what follows.</summary>
        Threw,
    }

    /// <param name="positions">Where the results are in the mailbox, in ascending order.</param>
    /// <returns>The outcome of the first result that is not handled, if there is one.</returns>
    public async Task<Outcome> RunAsync(int[] positions)
    {
        var shift = 0;
        foreach (var position in positions)
        {
            var result = RemoveAt(position + shift);
            _stash.MarkFront();
            var outcome = await HandleAsync(result).ConfigureAwait(continueOnCapturedContext: true);
            shift += _stash.FetchUpToMark();
            if (outcome is Outcome.Unhandled or Outcome.TriedToWrite) InsertAt(position + shift, result);
            if (outcome is not Outcome.Handled) return outcome;

            shift--;
        }

        return Outcome.Handled;
    }

    private async Task<Outcome> HandleAsync(Envelope result)
    {
        // A PoisonPill must not overtake the commands.
        if (result.Message is IAutoReceivedMessage) return Outcome.Unhandled;

        // As in any handler, the tasks that this one starts must not inherit the actor's scheduler.
        writes.Begin(cell.Self);
        var outcome = await Task.Factory
            .StartNew(() => Invoke(result), default, TaskCreationOptions.HideScheduler, cell.TaskScheduler)
            .ConfigureAwait(continueOnCapturedContext: true);
        if (outcome is Outcome.Threw)
        {
            writes.End(cell.Self);
            return outcome;
        }

        await ActorThread.AwaitHandlerAsync(cell).ConfigureAwait(continueOnCapturedContext: true);
        await writes.AwaitJournalAsync().ConfigureAwait(continueOnCapturedContext: true);
        return writes.End(cell.Self) ? Outcome.TriedToWrite : outcome;
    }

    private Outcome Invoke(Envelope result)
    {
        var listener = new UnhandledListener(cell);
        cell.System.EventStream.Subscribe(listener, typeof(UnhandledMessage));
        cell.Invoke(result);
        cell.System.EventStream.Unsubscribe(listener);

        // Akka keeps the message of a handler that has thrown, for PreRestart.
        if (cell.CurrentMessage is not null) return Outcome.Threw;
        return listener.HasHeard ? Outcome.Unhandled : Outcome.Handled;
    }

    private Envelope RemoveAt(int position)
    {
        var taken = Take(position + 1);
        var removed = taken.Pop();
        foreach (var envelope in taken) queue.EnqueueFirst(envelope);
        return removed;
    }

    private void InsertAt(int position, Envelope inserted)
    {
        var taken = Take(position);
        taken.Push(inserted);
        foreach (var envelope in taken) queue.EnqueueFirst(envelope);
    }

    private Stack<Envelope> Take(int count)
    {
        var taken = new Stack<Envelope>();
        while (taken.Count < count && queue.TryDequeue(out var next)) taken.Push(next);
        return taken;
    }

    // This is no actor, because it must have heard when the handler returns.
    private sealed class UnhandledListener(LocalCell entity) : ActorlessRef
    {
        public override IActorRefProvider Provider => entity.System.Provider;

        public override ActorPath Path { get; } = entity.System.Provider.TempPath();

        public bool HasHeard { get; private set; }

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is UnhandledMessage { Recipient: var actor } && entity.Self.Equals(actor))
                HasHeard = true;
        }
    }
}
