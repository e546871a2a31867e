namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Runs the calls of one persistence id one after the other. The client may apply open commands in any
/// order, above all when the leader changes.
/// </summary>
internal sealed class Turns
{
    private readonly Dictionary<string, Turn> _last = new(StringComparer.Ordinal);

    /// <summary>Ends when the id's calls up to now have ended, however they did.</summary>
    public Task EndedAsync(string id)
    {
        lock (_last) return _last.TryGetValue(id, out var last) ? last.Ended : Task.CompletedTask;
    }

    /// <summary>Takes the id's next turn. Await <see cref="Turn.Begun"/> before you dispose it.</summary>
    public Turn Take(string id)
    {
        lock (_last) return _last[id] = new Turn(this, id, begun: EndedAsync(id));
    }

    /// <summary>Runs a call after all earlier calls for the same id have ended.</summary>
    public async Task RunAsync(string id, Func<Task> call)
    {
        using var turn = Take(id);
        await turn.Begun.ConfigureAwait(false);
        await call().ConfigureAwait(false);
    }

    /// <summary>One call's place among those of its id.</summary>
    internal sealed class Turn(Turns turns, string id, Task begun) : IDisposable
    {
        // Most turns have no successor that waits for them.
        private TaskCompletionSource? _ended;

        /// <summary>Ends when all earlier turns have ended. It never fails.</summary>
        public Task Begun => begun;

        /// <summary>Only for the last turn of an id, under the lock.</summary>
        public Task Ended => (_ended ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        public void Dispose()
        {
            lock (turns._last)
                if (turns._last[id] == this) turns._last.Remove(id);
            _ended?.SetResult();
        }
    }
}
