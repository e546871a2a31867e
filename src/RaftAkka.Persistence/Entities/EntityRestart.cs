using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Makes a persistent actor drop its state before its next message. It restarts as under a supervisor, so
/// its mailbox and its stash stay, and its shard notices nothing. A passivation would first let the old
/// state answer all messages that wait.
/// </summary>
/// <remarks>
/// An actor that is recovering or waits for a <c>Persist</c> stops instead, as it does when either fails.
/// After a restart, it would take the events of the old recovery for its own. An actor that is erasing
/// itself first handles the result, because the restart drops the behaviour and the fields that wait for it.
/// </remarks>
internal sealed class EntityRestart(LocalCell cell, Exception cause, EntityCalls calls, DroppedWrites writes)
{
    private readonly CommandStash _stash = new(cell);
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>When this returns, the old state gets no further command.</summary>
    /// <returns>Ends when further messages reach the next state, rather than an actor that stops.</returns>
    public async Task RunAsync()
    {
        RunBeforeNextMessage();
        using var ended = new CancellationTokenSource();
        await Task.WhenAny(_settled.Task, cell.Self.WatchAsync(ended.Token)).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
    }

    private void RunBeforeNextMessage() => _ = ActorThread.RunBeforeNextMessage(cell, OnActorThread);

    // RunTask suspends the mailbox until its task ends. It also makes this task's message the current one,
    // which is wrong if a handler has begun or ended since the task was sent.
    private void OnActorThread()
    {
        var handled = cell.TaskScheduler.CurrentMessage;
        if (!ReferenceEquals(handled, cell.CurrentMessage)) RunBeforeNextMessage();
        else if (handled is null) ActorTaskScheduler.RunTask(FinishAsync);
        else ActorTaskScheduler.RunTask(AfterHandlerAsync);
    }

    // The handler may itself wait for the erase, so that cannot wait.
    private async Task AfterHandlerAsync()
    {
        _settled.TrySetResult();
        await ActorThread.AwaitHandlerAsync(cell).ConfigureAwait(continueOnCapturedContext: true);
        await FinishAsync().ConfigureAwait(continueOnCapturedContext: true);
    }

    // In a mailbox with priorities, a new message is not the last one.
    private async Task FinishAsync()
    {
        if (!_stash.TryEmpty())
            cell.Stop();
        else if (cell.Queue is DequeWrapperMessageQueue queue
            && calls.FindResults() is { } results)
            await AfterResultsAsync(queue, results).ConfigureAwait(continueOnCapturedContext: true);
        else
            Restart();
    }

    private async Task AfterResultsAsync(DequeWrapperMessageQueue queue, Task<int[]> results)
    {
        _settled.TrySetResult();
        var positions = await results.ConfigureAwait(continueOnCapturedContext: true);
        var outcome = await new ResultDelivery(cell, queue, writes).RunAsync(positions)
            .ConfigureAwait(continueOnCapturedContext: true);
        if (outcome is ResultDelivery.Outcome.Threw) cell.Become(StopIfResumed);
        else if (outcome is ResultDelivery.Outcome.TriedToWrite || _stash.TryEmpty()) Restart();
        else cell.Stop();
    }

    // A supervisor's restart removes this behaviour. One that resumes the actor would keep the erased state.
    private bool StopIfResumed(object message)
    {
        cell.Stop();
        return false;
    }

    private void Restart()
    {
        ActorAccess.Restart(cell.Self, cause);
        _settled.TrySetResult();
    }
}
