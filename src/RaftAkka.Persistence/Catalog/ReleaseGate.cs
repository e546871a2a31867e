namespace RaftAkka.Persistence.Catalog;

/// <summary>This release would hide stored data or change its meaning, so it does not run.</summary>
internal sealed class ReleaseRefusedException(string message) : InvalidOperationException(message);

/// <summary>Says whether this instance may run its application on a journal. Thread-safe.</summary>
internal sealed class ReleaseGate
{
    private readonly TaskCompletionSource _admitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _judged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _refusal;

    /// <summary>Ends when the release may run. It is never refused after that.</summary>
    public Task Admitted => _admitted.Task;

    /// <summary>Why the release does not run; null if it does, or has not been compared yet.</summary>
    public string? Refusal => Admitted.IsCompleted ? null : _refusal;

    /// <summary>Waits for the first verdict.</summary>
    /// <exception cref="ReleaseRefusedException">The release is refused.</exception>
    public async Task WaitAsync(CancellationToken token)
    {
        await _judged.Task.WaitAsync(token).ConfigureAwait(false);
        if (Refusal is { } reason) throw new ReleaseRefusedException(reason);
    }

    public void Admit()
    {
        _admitted.TrySetResult();
        _judged.TrySetResult();
    }

    public void Refuse(string reason)
    {
        _refusal = reason;
        _judged.TrySetResult();
    }
}
