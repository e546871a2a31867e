using Akka.Actor;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Tracks the pending erase and purge calls of one entity incarnation. If a call erases the entity itself,
/// the entity's restart asks this class which messages in the mailbox are the calls' results.
/// </summary>
/// <remarks>
/// A result cannot be recognized by its type or sender. But <c>PipeTo</c> sends synchronously when its task
/// completes. So this class completes the task while the entity processes no message and its parent forwards
/// no command, and records the mailbox positions that are added meanwhile.
/// </remarks>
internal sealed class EntityCalls(LocalCell cell)
{
    // An AsyncLocal, because the entity's code continues on another thread if a call ends while it is
    // awaited.
    private static readonly AsyncLocal<IActorRef?> Continued = new();

    private readonly Lock _changing = new();
    private readonly List<int> _positions = [];
    private TaskCompletionSource<int[]>? _results;
    private int _open;
    private int _openSelfErases;

    /// <summary>The entity whose code is running now, as the continuation of an earlier call.</summary>
    public static IActorRef? EarlierCaller => Continued.Value;

    /// <param name="call">Must not throw; it reports failures through its task.</param>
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

    /// <summary>The entity must process no messages from now until the returned task completes.</summary>
    /// <returns>
    /// The mailbox positions of the results, once no call is pending. Null unless the entity is erasing
    /// itself.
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

        // Wait with a timeout: a stopped or blocked parent must not keep the call from returning.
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

        // Use a dedicated thread: the application's continuation must not run in the parent's context, and
        // the pool may have no free thread.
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
