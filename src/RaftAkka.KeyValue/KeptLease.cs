using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

/// <summary>
/// A lease that a <see cref="LeaseKeeper"/> renews. It is held until a local deadline: nine tenths of its time to live after the last
/// confirmed renewal was sent. The store does not expire it before the whole time has passed. Thread-safe.
/// </summary>
/// <remarks>
/// A process can pause right after it has checked the lease, the clock of a suspended machine stands still, and another client can
/// revoke the lease. So guard writes with <see cref="Condition.HasLease"/>, and pass a key's revision to other systems as a fencing token.
/// </remarks>
public sealed class KeptLease : IAsyncDisposable
{
    // The remaining tenth allows for clock drift, a late timer, and the time the holder needs to stop its
    // work.
    private const double HeldShare = 0.9;

    private readonly Lock _lock = new();
    private readonly IKeyValueClient _store;
    private readonly TimeProvider _time;
    private readonly Action<KeptLease> _ended;
    private readonly ITimer _deadline;

    // Never disposed: these sources have no timer, and callers use their tokens after the lease has ended.
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _lapsed = new();
    private long _renewalSent;
    private bool _hasEnded;
    private bool _hadLapsed;
    private volatile bool _needsRevocation = true;

    internal KeptLease(IKeyValueClient store, TimeProvider time, LeaseId id, TimeSpan timeToLive, long sent, Action<KeptLease> ended)
    {
        (_store, _time, Id, TimeToLive, _renewalSent, _ended) = (store, time, id, timeToLive, sent, ended);
        _deadline = time.CreateTimer(_ => WatchDeadline(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The id, for puts and conditions.</summary>
    public LeaseId Id { get; }

    /// <summary>How long the store keeps the lease without a renewal.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>Whether the lease is still held. It reads the clock, so it is right even if timers are late. False is final.</summary>
    public bool IsHeld => Remaining > TimeSpan.Zero;

    /// <summary>The time until the local deadline; zero if the lease is no longer held.</summary>
    public TimeSpan Remaining
    {
        get
        {
            lock (_lock) return _hasEnded ? TimeSpan.Zero : new TimeSpan(Math.Max(0, ((TimeToLive * HeldShare) - Age).Ticks));
        }
    }

    /// <summary>
    /// Canceled at the local deadline, when a renewal finds that the lease is gone, and before this object revokes it. Callbacks must not
    /// block, and their exceptions are ignored.
    /// </summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Why the latest renewal, or the revocation in <see cref="DisposeAsync"/>, failed; null after a success.</summary>
    public Exception? LastFailure { get; internal set; }

    /// <summary>Whether the local deadline passed before anything else ended the lease. The store may still have it.</summary>
    internal bool HasLapsed
    {
        get
        {
            lock (_lock) return _hasEnded ? _hadLapsed : !IsHeld;
        }
    }

    /// <summary>Canceled after <see cref="Lost"/>, but only if the lease <see cref="HasLapsed"/>.</summary>
    internal CancellationToken Lapsed => _lapsed.Token;

    /// <summary>The time since the last confirmed renewal was sent.</summary>
    internal TimeSpan Age => _time.GetElapsedTime(Volatile.Read(ref _renewalSent));

    /// <summary>
    /// Cancels <see cref="Lost"/>, stops the renewals, and revokes the lease, which deletes its keys. It can be repeated.
    /// </summary>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="Client.RaftClientException">The store did not confirm it. The lease then expires by itself.</exception>
    public async Task RevokeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        End();
        if (!_needsRevocation) return;

        await _store.RevokeLeaseAsync(Id, timeout, cancellationToken).ConfigureAwait(false);
        _needsRevocation = false;
    }

    /// <summary>Stops the renewals and cancels <see cref="Lost"/>, but leaves the lease and its keys to expire.</summary>
    public void Abandon()
    {
        _needsRevocation = false;
        End();
    }

    /// <summary>Revokes the lease, and waits at most 5 seconds for the store. It never throws: the lease also expires by itself.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await RevokeAsync(LeaseTimes.RevokeTimeout(TimeToLive)).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            LastFailure = e;
        }
    }

    /// <summary>Moves the deadline, unless it has passed: a caller may already have seen the lease as lost.</summary>
    /// <param name="sent">The timestamp before the renewal's first attempt. A retry may return that attempt's result.</param>
    internal void OnRenewed(long sent)
    {
        lock (_lock)
            if (IsHeld) (_renewalSent, LastFailure) = (Math.Max(_renewalSent, sent), null);
    }

    /// <summary>Ends the lease if its deadline has passed, and otherwise checks again at the deadline.</summary>
    internal void WatchDeadline()
    {
        lock (_lock)
        {
            if (Remaining is { Ticks: > 0 } remaining)
            {
                _deadline.Change(LeaseTimes.ForTimer(remaining), Timeout.InfiniteTimeSpan);
                return;
            }
        }

        End();
    }

    private void End()
    {
        lock (_lock)
        {
            _hadLapsed = HasLapsed;
            _hasEnded = true;
            _deadline.Dispose();
        }

        _ended(this);
        Cancel(_lost);
        if (HasLapsed) Cancel(_lapsed);
    }

    private static void Cancel(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
        }
        catch (AggregateException)
        {
            // Ignored, because on a timer's thread a callback's exception would end the process.
        }
    }
}
