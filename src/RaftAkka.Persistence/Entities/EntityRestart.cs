using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Makes a persistent actor drop its state before its next message. It restarts as under a supervisor, so
/// its mailbox and its stash stay, and its shard notices nothing. A passivation would first let the old
/// state answer all messages that wait.
/// </summary>
/// <remarks>
/// An actor that is recovering or waits for a <c>Persist</c> stops instead, as it does when either fails.
/// After a restart, it would take the events of the old recovery for its own.
/// </remarks>
internal sealed class EntityRestart(ActorCell cell, Exception cause)
{
    // Akka tells nobody that an asynchronous handler has ended.
    private static readonly TimeSpan HandlerCheckInterval = TimeSpan.FromMilliseconds(10);

    private static readonly Envelope Probe = new(ProbeMessage.Instance, ActorRefs.Nobody);

    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>When this returns, the old state gets no further message.</summary>
    /// <returns>Ends when further messages reach the next state, rather than an actor that stops.</returns>
    public async Task RunAsync()
    {
        RunBeforeNextMessage();
        using var ended = new CancellationTokenSource();
        await Task.WhenAny(_settled.Task, cell.Self.WatchAsync(ended.Token)).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
    }

    // The actor's scheduler sends such a task as a system message, which overtakes the mailbox.
    private void RunBeforeNextMessage() => _ = Task.Factory.StartNew(
        OnActorThread, CancellationToken.None, TaskCreationOptions.LongRunning, cell.TaskScheduler);

    private void OnActorThread()
    {
        if (cell.TaskScheduler.CurrentMessage is not { } handled) RestartOrStop();
        else if (ReferenceEquals(handled, cell.CurrentMessage)) ActorTaskScheduler.RunTask(AfterHandlerAsync);
        else RunBeforeNextMessage();   // The handler is newer than this task, and would lose its message.
    }

    // RunTask holds the mailbox meanwhile. The handler may itself wait for the erase, so that cannot wait.
    private async Task AfterHandlerAsync()
    {
        _settled.TrySetResult();
        while (cell.TaskScheduler.CurrentMessage is not null)
            await Task.Delay(HandlerCheckInterval).ConfigureAwait(continueOnCapturedContext: true);
        RestartOrStop();
    }

    private void RestartOrStop()
    {
        if (!TryEmptyStash())
        {
            cell.Stop();
            return;
        }

        cell.Suspend();
        cell.Restart(cause);
        _settled.TrySetResult();
    }

    // After a Persist, Akka returns one stashed command to the front of the mailbox for each command that
    // the actor handles. A restart would put the others ahead of that one, so probes fetch them in order.
    private bool TryEmptyStash()
    {
        var queue = cell.Mailbox!.MessageQueue;
        var front = (IDequeBasedMessageQueueSemantics)queue;
        var taken = new Stack<Envelope>();
        if (queue.TryDequeue(out var first)) taken.Push(first);

        front.EnqueueFirst(Probe);
        var takesCommands = !StashProbe.IsStashed(cell, Probe);
        while (queue.TryDequeue(out var next) && next.Message is not ProbeMessage)
        {
            taken.Push(next);
            StashProbe.IsStashed(cell, Probe);
        }

        foreach (var envelope in taken) front.EnqueueFirst(envelope);
        return takesCommands;
    }

    private sealed class ProbeMessage : IDeadLetterSuppression
    {
        public static readonly ProbeMessage Instance = new();
    }
}
