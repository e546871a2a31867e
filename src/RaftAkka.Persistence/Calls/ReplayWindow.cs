using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Dispatch;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Keeps a replay at most <see cref="PagesMax"/> pages ahead of its persistent actor. Akka has no flow
/// control for replays. So an <see cref="Identify"/> follows each page through the mailbox, and Akka answers
/// that without showing it to the actor.
/// </summary>
internal sealed class ReplayWindow(LocalCell cell, ActorHistory recovery, TimeSpan eventTimeout) : IDisposable
{
    public const int PagesMax = 4;

    private readonly Queue<Task> _pages = new();
    private readonly CancellationTokenSource _ended = new();

    /// <param name="recovery">The recovery that has asked for the replay.</param>
    /// <param name="eventTimeout">The journal's <c>recovery-event-timeout</c>.</param>
    /// <returns>Null unless the events go to a persistent actor in this process.</returns>
    public static ReplayWindow? Of(ActorHistory? recovery, TimeSpan eventTimeout) =>
        LocalCell.Of(recovery?.Actor) is { } cell && cell.Props.Type.IsAssignableTo(typeof(Eventsourced))
            ? new ReplayWindow(cell, recovery!, eventTimeout)
            : null;

    /// <summary>Call it after the delivery of a page. It ends when the next page may be read.</summary>
    public async Task AdvanceAsync()
    {
        _pages.Enqueue(cell.Self.Ask<ActorIdentity>(new Identify(null), _ended.Token));
        if (_pages.Count < PagesMax || _pages.Dequeue() is not { IsCompleted: false } oldest) return;

        // Akka fails a recovery whose mailbox has two ticks of that timeout without an event between them.
        // So an actor that needs very long for a page still gets further ones.
        var overdue = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var timer = cell.System.Scheduler.RunAfter(eventTimeout / 3, overdue.SetResult);
        await Task.WhenAny(oldest, overdue.Task).ConfigureAwait(false);
        timer.Cancel();
    }

    /// <exception cref="OperationCanceledException">The recovery is over.</exception>
    public void RequireRecovery()
    {
        var latest = ActorHistory.OfActor(cell.Self);
        if (cell.IsTerminated || (latest != recovery && latest?.Id == recovery.Id))
            throw new OperationCanceledException(
                $"The actor of \"{recovery.Id}\" has stopped or restarted during its replay.");
    }

    public void Dispose()
    {
        _ended.Cancel();
        _ended.Dispose();
    }
}
