namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Runs the calls of one persistence id one after the other. The client may apply open commands in any
/// order, above all when the leader changes.
/// </summary>
internal sealed class Turns
{
    private readonly Dictionary<string, Task> _last = new(StringComparer.Ordinal);

    /// <summary>Ends when the id's calls up to now have ended, however they did.</summary>
    public Task EndedAsync(string id)
    {
        lock (_last) return _last.GetValueOrDefault(id, Task.CompletedTask);
    }

    /// <summary>Runs a call after all earlier calls for the same id have ended.</summary>
    public async Task RunAsync(string id, Func<Task> call)
    {
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task? earlier;
        lock (_last)
        {
            earlier = _last.GetValueOrDefault(id);
            _last[id] = own.Task;
        }

        try
        {
            if (earlier is not null) await earlier.ConfigureAwait(false);
            await call().ConfigureAwait(false);
        }
        finally
        {
            lock (_last)
                if (_last[id] == own.Task) _last.Remove(id);
            own.SetResult();
        }
    }
}
