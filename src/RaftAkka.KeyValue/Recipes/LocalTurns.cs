namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// The callers of one coordinator that wait for semaphores. Any release may admit the first of a line, and no
/// other before it. So only the first watches the store, and a release does not wake them all. Thread-safe.
/// </summary>
internal sealed class LocalTurns
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, SortedDictionary<long, TaskCompletionSource>> _lines = [];

    /// <summary>Runs a wait once the callers of a line with smaller tokens have ended theirs.</summary>
    public async Task RunInTurnAsync(string line, long token, Func<Task> wait, CancellationToken stop)
    {
        var turn = new TaskCompletionSource();
        lock (_lock)
        {
            if (!_lines.TryGetValue(line, out var callers)) _lines.Add(line, callers = []);
            callers.Add(token, turn);
            if (callers.Keys.First() == token) turn.SetResult();
        }

        try
        {
            await turn.WaitInlineAsync(stop).ConfigureAwait(false);
            await wait().ConfigureAwait(false);
        }
        finally
        {
            Remove(line, token)?.TrySetResult();
        }
    }

    // Returns the turn of the caller that is first afterwards.
    private TaskCompletionSource? Remove(string line, long token)
    {
        lock (_lock)
        {
            var callers = _lines[line];
            callers.Remove(token);
            if (callers.Count == 0) _lines.Remove(line);
            return callers.Values.FirstOrDefault();
        }
    }
}
