using RaftAkka.KeyValue;

namespace RaftAkka.Coordination.Store;

/// <summary>One period in which an owner holds a lease, from a successful call to the release or loss.</summary>
/// <param name="kept">The lease of the store that keeps the key alive.</param>
/// <param name="token">The revision that created the key.</param>
internal sealed class Acquisition(KeptLease kept, long token)
{
    private readonly Lock _lock = new();
    private CancellationTokenRegistration _listener;

    public long Token => token;

    public bool IsHeld => kept.IsHeld;

    public CancellationToken Ended => kept.Lost;

    /// <summary>Replaces the listener, which gets the failure of the last renewal. After a loss, it is called at once.</summary>
    public void ReportLossTo(Action<Exception?>? listener)
    {
        var added = listener is null ? default : Ended.Register(() => listener(kept.LastFailure));
        lock (_lock)
        {
            _listener.Unregister();
            _listener = added;
        }
    }

    /// <summary>Stops the renewals without reporting a loss. The key remains until it expires or is revoked.</summary>
    public void Abandon()
    {
        ReportLossTo(null);
        kept.Abandon();
    }
}
