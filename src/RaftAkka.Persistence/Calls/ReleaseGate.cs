using System.Collections.Immutable;
using RaftAkka.Client;

namespace RaftAkka.Persistence.Calls;

/// <summary>This release would hide stored data or change its meaning, so it does not run.</summary>
internal sealed class ReleaseRefusedException(string message) : InvalidOperationException(message)
{
    /// <summary>Whether a query or a command has failed because the release was refused.</summary>
    public static bool HasCaused(Exception failure) =>
        failure is ReleaseRefusedException || failure.InnerException is ReleaseRefusedException;
}

/// <summary>
/// Says whether an application, or a part of it that starts later, may run on a journal. Thread-safe.
/// </summary>
/// <param name="outer">For a part that starts later: the application's gate, which must admit first.</param>
internal sealed class ReleaseGate(ReleaseGate? outer = null)
{
    private readonly TaskCompletionSource _admitted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _judged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _refusal;
    private ImmutableList<ReleaseGate> _holding = [];

    /// <summary>The gates of later-started parts that have no verdict yet. Commands wait for them.</summary>
    public ImmutableList<ReleaseGate> Holding => Volatile.Read(ref _holding);

    /// <summary>Completes when the release may run. It is never refused after that.</summary>
    public Task Admitted => _admitted.Task;

    /// <summary>Completes when the release is admitted or refused.</summary>
    public Task Judged => outer is null ? _judged.Task : AwaitBothAsync(outer);

    /// <summary>
    /// Why the release does not run; null if it does, or has not been compared with the catalog yet.
    /// </summary>
    public string? Refusal => Admitted.IsCompleted ? null : outer?.Refusal ?? _refusal;

    /// <summary>Waits for the first verdict.</summary>
    /// <exception cref="ReleaseRefusedException">The release is refused.</exception>
    /// <exception cref="QueryFailedException">The comparison has not ended in time.</exception>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken token)
    {
        await Judged.WaitAsync(timeout, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        if (Refusal is { } reason) throw new ReleaseRefusedException(reason);
        if (!Admitted.IsCompleted)
            throw new QueryFailedException(
                "This instance still compares its release with the journal's catalog. Try again later.");
    }

    /// <summary>
    /// Makes commands wait for the verdict on a part that starts later, because the catalog must list a
    /// projection's classes before this process stores an event of such a class.
    /// </summary>
    public void HoldCommandsFor(ReleaseGate later)
    {
        ImmutableInterlocked.Update(ref _holding, all => all.Add(later));
        _ = later._judged.Task.ContinueWith(
            _ => ImmutableInterlocked.Update(ref _holding, all => all.Remove(later)), TaskScheduler.Default);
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

    private async Task AwaitBothAsync(ReleaseGate first)
    {
        await first.Judged.ConfigureAwait(false);
        if (first.Refusal is null) await _judged.Task.ConfigureAwait(false);
    }
}
