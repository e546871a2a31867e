using Akka.Actor;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// The open erases and purges that one incarnation of an entity has called. If one erases the entity itself,
/// its restart asks this class which messages are their results.
/// </summary>
/// <remarks>
/// Neither the type nor the sender of a message tells that. But <c>PipeTo</c> sends while its task completes.
/// So we complete the task while the entity takes no message and its parent passes on no command, and note
/// the positions by which the mailbox grows.
/// </remarks>
internal sealed class EntityCalls(LocalCell cell)
{
    // It flows with the calling code, which continues on another thread if a call ends while it is awaited.
    private static readonly AsyncLocal<IActorRef?> Continued = new();

    private readonly Lock _changing = new();
    private readonly List<int> _positions = [];
    private TaskCompletionSource<int[]>? _results;
    private int _open;
    private int _openSelfErases;

    /// <summary>The entity whose earlier call the running code has awaited.</summary>
    public static IActorRef? EarlierCaller => Continued.Value;

    /// <param name="call">Reports each failure in its task.</param>
    /// <param name="isSelfErase">Whether it erases the entity's own id.</param>
    public Task<bool> RunAsync(Func<Task<bool>> call, bool isSelfErase)
    {
        lock (_changing)
        {
            _open++;
            if (isSelfErase) _openSelfErases++;
        }

        Continued.Value = cell.Self;
        var returned = new TaskCompletionSource<bool>();
        _ = FinishAsync(call(), returned, isSelfErase);
        return returned.Task;
    }

    /// <summary>The entity must take no message from now until the task has ended.</summary>
    /// <returns>
    /// The positions of the results in the mailbox, once no call is open. Null unless it is erasing itself.
    /// </returns>
    public Task<int[]>? FindResults()
    {
        lock (_changing)
        {
            if (_openSelfErases > 0) _results = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _results?.Task;
        }
    }

    private async Task FinishAsync(Task<bool> call, TaskCompletionSource<bool> returned, bool isSelfErase)
    {
        await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        bool isHeld;
        lock (_changing)
        {
            if (isSelfErase) _openSelfErases--;
            isHeld = _results is { Task.IsCompleted: false };
        }

        // A parent that has stopped, or blocks its thread, must not keep the call from returning.
        if (isHeld && LocalCell.Of(cell.Parent) is { } parent)
            await ActorThread.RunBeforeNextMessage(parent, () => CompleteAndNotePositions(call, returned))
                .WaitAsync(EraseWatch.RestartTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        returned.TrySetFromTask(call);

        lock (_changing)
            if (--_open == 0) _results?.TrySetResult([.. _positions]);
    }

    private void CompleteAndNotePositions(Task<bool> call, TaskCompletionSource<bool> returned)
    {
        if (returned.Task.IsCompleted) return;

        // The application's code must not run in the parent's context, and the pool may have no free thread.
        var completion = Task.Factory.StartNew(
            Complete, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        if (!completion.Wait(EraseWatch.RestartTimeout)) return;

        lock (_changing) _positions.AddRange(completion.Result);

        IEnumerable<int> Complete()
        {
            var before = cell.NumberOfMessages;
            returned.TrySetFromTask(call);
            return Enumerable.Range(before, Math.Max(0, cell.NumberOfMessages - before));
        }
    }
}
