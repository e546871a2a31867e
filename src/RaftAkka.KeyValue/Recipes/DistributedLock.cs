namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// A lock, one side of a read-write lock, or a semaphore. Callers are served in the order of their arrival. It is not reentrant: a
/// holder that acquires it again waits for itself.
/// </summary>
public sealed class DistributedLock
{
    private readonly WaitingLine _line;

    internal DistributedLock(WaitingLine line) => _line = line;

    /// <summary>Waits for the lock, without a time limit and through outages. Dispose the result to release it.</summary>
    /// <param name="cancellationToken">Ends the wait, and gives up the place in the line.</param>
    /// <exception cref="HoldLostException">The caller's key was deleted, or the coordinator disposed.</exception>
    /// <exception cref="Client.RaftClientException">The cluster refused, or did not answer the first request in time.</exception>
    /// <exception cref="KeyValueRefusedException">The store is full.</exception>
    /// <exception cref="InvalidOperationException">Others use the semaphore with another number of permits.</exception>
    public Task<Hold> AcquireAsync(CancellationToken cancellationToken = default) => _line.AcquireAsync(value: null, cancellationToken);

    /// <summary>Acquires the lock without waiting for others; null if they hold it or wait for it. An outage fails it.</summary>
    /// <inheritdoc cref="AcquireAsync"/>
    public Task<Hold?> TryAcquireAsync(CancellationToken cancellationToken = default) => _line.TryAcquireAsync(cancellationToken);
}
