using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

/// <summary>
/// Grants leases and keeps them alive. It renews all its leases with one command, three times per time to live, and repeats a failed
/// renewal until a lease's deadline. So use one keeper for all leases of a client. Thread-safe.
/// </summary>
/// <remarks>
/// Renewals and revocations have reserved capacity in the client and the server, so other calls cannot crowd
/// them out. With your own <c>IRaftClient</c>, they are ordinary commands. They need a free thread pool
/// thread.
/// </remarks>
public sealed class LeaseKeeper : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly HashSet<KeptLease> _leases = [];
    private readonly IKeyValueClient _store;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly long _started;
    private TimeSpan _nextRound = TimeSpan.MaxValue;
    private bool _isDisposed;

    /// <summary>Creates a keeper without leases.</summary>
    /// <param name="store">The store. Dispose the keeper before the store's client.</param>
    /// <param name="time">The monotonic clock and the timers. Default: those of the system.</param>
    public LeaseKeeper(IKeyValueClient store, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        (_store, _time) = (store, time ?? TimeProvider.System);
        _started = _time.GetTimestamp();
        _timer = _time.CreateTimer(_ => RenewDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Grants a lease, and renews it until it is disposed or lost. If the call fails, a granted lease expires by itself.</summary>
    /// <param name="timeToLive">
    /// How long the lease outlasts its holder: 100 ms to 365 days. The holder keeps it through an outage of half this time.
    /// </param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The lease. It is already lost if the store takes longer to answer than the lease
    /// lasts.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The time to live is beyond its limits.</exception>
    /// <exception cref="KeyValueRefusedException">The store has too many leases, or the lease expired before its grant arrived.</exception>
    /// <exception cref="ObjectDisposedException">The keeper is disposed.</exception>
    public async Task<KeptLease> GrantAsync(TimeSpan timeToLive, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var sent = _time.GetTimestamp();
        var id = await _store.GrantLeaseAsync(timeToLive, LeaseId.None, timeout, cancellationToken).ConfigureAwait(false);

        // Renew at once if the grant was slow: a wait for a connection or an election uses up the lease's
        // local time.
        return _time.GetElapsedTime(sent) < LeaseTimes.RenewalInterval(timeToLive)
            ? Keep(id, timeToLive, sent)
            : await RenewAndKeepAsync(id, timeToLive, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Renews an existing lease, now and until it is disposed or lost.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="KeyValueRefusedException">The lease does not exist.</exception>
    /// <exception cref="ObjectDisposedException">The keeper is disposed.</exception>
    public async Task<KeptLease> KeepAsync(LeaseId lease, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var details = await _store.GetLeaseAsync(lease, default, timeout, cancellationToken).ConfigureAwait(false)
            ?? throw KeyValueRefusedException.LeaseNotFound();
        return await RenewAndKeepAsync(lease, details.Lease.TimeToLive, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Disposes all leases that are still held, which revokes them.</summary>
    public async ValueTask DisposeAsync()
    {
        KeptLease[] leases;
        lock (_lock)
        {
            (_isDisposed, leases) = (true, [.. _leases]);
            _timer.Dispose();
        }

        await Task.WhenAll(leases.Select(lease => lease.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    /// <summary>Like <see cref="KeepAsync"/>, for a lease whose time to live is known.</summary>
    internal async Task<KeptLease> RenewAndKeepAsync(
        LeaseId id, TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var sent = _time.GetTimestamp();
        var missing = await _store.RenewLeasesAsync([id], timeout, cancellationToken).ConfigureAwait(false);
        return missing.Count == 0 ? Keep(id, timeToLive, sent) : throw KeyValueRefusedException.LeaseNotFound();
    }

    private KeptLease Keep(LeaseId id, TimeSpan timeToLive, long sent)
    {
        KeptLease lease;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _leases.Add(lease = new KeptLease(_store, _time, id, timeToLive, sent, Forget));
        }

        lease.WatchDeadline();
        RenewWithin(LeaseTimes.RenewalInterval(timeToLive) - lease.Age);
        return lease;
    }

    private void Forget(KeptLease lease)
    {
        lock (_lock) _leases.Remove(lease);
    }

    private void RenewWithin(TimeSpan delay)
    {
        lock (_lock)
        {
            var due = _time.GetElapsedTime(_started) + delay;
            if (_isDisposed || due >= _nextRound) return;

            _nextRound = due;
            _timer.Change(LeaseTimes.ForTimer(delay), Timeout.InfiniteTimeSpan);
        }
    }

    // A renewal round does not wait for the previous one, whose timeout may be too long for a newer lease.
    private void RenewDue()
    {
        KeptLease[] leases;
        lock (_lock) (_nextRound, leases) = (TimeSpan.MaxValue, [.. _leases]);
        if (leases.Length == 0) return;

        var shortest = leases.Min(lease => lease.TimeToLive);
        var interval = LeaseTimes.RenewalInterval(shortest);
        RenewWithin(interval);

        // Long leases skip the rounds that only short ones need.
        var due = leases.Where(lease => lease.IsHeld && lease.Age + interval >= LeaseTimes.RenewalInterval(lease.TimeToLive));
        foreach (var batch in due.Chunk(KeyValueLimits.RenewalsMax)) _ = RenewAsync(batch, shortest);
    }

    private async Task RenewAsync(KeptLease[] leases, TimeSpan shortest)
    {
        // Cancel the call when a lease lapses. The client keeps resending a renewal, and after the deadline
        // that would keep alive a lease that nobody holds, so its next holder would have to wait for it to
        // expire.
        using var lapse =
            CancellationTokenSource.CreateLinkedTokenSource(Array.ConvertAll(leases, lease => lease.Lapsed));
        try
        {
            var ids = Array.ConvertAll(leases, lease => lease.Id);
            var sent = _time.GetTimestamp();
            var timeout = LeaseTimes.RenewalTimeout(shortest);
            var missing =
                (await _store.RenewLeasesAsync(ids, timeout, lapse.Token).ConfigureAwait(false)).ToHashSet();
            foreach (var lease in leases.Where(lease => !missing.Contains(lease.Id))) lease.OnRenewed(sent);

            // Last, because this runs the application's callbacks.
            foreach (var lease in leases.Where(lease => missing.Contains(lease.Id))) lease.Abandon();
        }
        catch (Exception e)
        {
            // No failure ends a lease early: the store keeps it until the deadline in any case.
            if (!lapse.IsCancellationRequested)
                foreach (var lease in leases) lease.LastFailure = e;
            RenewWithin(LeaseTimes.RetryDelay(shortest));
        }
    }
}
