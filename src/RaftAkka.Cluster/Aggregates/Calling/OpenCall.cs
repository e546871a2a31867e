using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>
/// One request, from its first attempt to its final outcome or its deadline. This class alone decides when
/// the request is sent again: after a timeout, because sharding drops messages without notice; soon after a
/// reply that asks for a retry; and at once when its route has changed. Thread-safe.
/// </summary>
/// <remarks>
/// The router calls this class under a shard's lock. To avoid a deadlock, this class never calls the router
/// under its own lock.
/// </remarks>
internal sealed class OpenCall(AggregateRequest request, ICallRouter router, WorkScheduler scheduler)
    : IDisposable
{
    private static readonly TimeSpan FirstSilence = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LaterSilence = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<Outcome?> _ended = new();
    private ITimer? _timer;
    private TimeSpan _pause = FirstPause;
    private int _unanswered;
    private bool _hasDoubtfulWrite;
    private bool _isOver;

    // Once this is set, no new attempt starts. The call only waits for the replies to earlier attempts.
    private Outcome? _failure;

    public AggregateRequest Request => request;

    public ICallRouter Router => router;

    /// <summary>The route of the last attempt; null before the router has chosen one.</summary>
    public ICallRoute? Route { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Whether an attempt may have been stored, or may still be. The value is final once the call ends.
    /// </summary>
    public bool MayCount => request.Kind == InputKind.Command && (_unanswered > 0 || _hasDoubtfulWrite);

    /// <summary>Extends each wait for a reply, because replies take longer while many calls wait.</summary>
    public TimeSpan QueueTime { get; init; }

    /// <summary>Why the last attempt with a reply has not succeeded; null if none had a reply.</summary>
    public string? LastReason { get; private set; }

    /// <returns>Null if the deadline has passed, or the call was canceled.</returns>
    public Task<Outcome?> RunAsync()
    {
        Attempt();
        return _ended.Task;
    }

    public void OnReply(AggregateReply reply)
    {
        Route?.OnReply();
        lock (_gate)
        {
            if (_isOver) return;

            _unanswered -= reply.Attempts;
            _hasDoubtfulWrite |= reply.Outcome is InDoubt;
            var reason = (reply.Outcome as InDoubt)?.Reason ?? (reply.Outcome as Postponed)?.Reason;
            if (reason is not null && _failure is null) RetrySoon(reason);
            else if (reason is not null || reply.Outcome is Failed or KeyExpired) Fail(reply.Outcome);
            else End(reply.Outcome);
        }
    }

    /// <summary>Call it if the last attempt was not sent, so that the call expects no reply to it.</summary>
    public void OnHeldBack()
    {
        lock (_gate)
            if (!_isOver) _unanswered--;
    }

    /// <summary>Call it if the last attempt may be lost, although the route is the same.</summary>
    public void OnAttemptLost() => Attempt();

    /// <summary>
    /// Starts a new attempt if the route has changed. The caller must then send the request.
    /// </summary>
    public bool TryReroute(ICallRoute route) => !route.Equals(Route) && TryBeginAttempt();

    /// <summary>Cancels the call, unless it has ended.</summary>
    public void Dispose()
    {
        lock (_gate) End(_failure);
    }

    private void Attempt()
    {
        if (TryBeginAttempt()) router.Send(this);
    }

    // Every attempt begins here, and replaces the timer of the one before.
    private bool TryBeginAttempt()
    {
        lock (_gate)
        {
            if (scheduler.Now >= request.Deadline || _failure is not null) End(_failure);
            if (_isOver) return false;

            WakeAfter(QueueTime + (++_unanswered == 1 ? FirstSilence : LaterSilence));
            return true;
        }
    }

    // A later attempt may still be in flight, so wait for its reply until the next timer. That reply would
    // make the outcome known.
    private void Fail(Outcome failure)
    {
        _failure ??= failure;
        if (_unanswered == 0) End(_failure);
    }

    private void RetrySoon(string reason)
    {
        LastReason = reason;
        WakeAfter(_pause);
        if (2 * _pause < FirstSilence) _pause *= 2;
    }

    // Skip an attempt just before the deadline: it would only turn a known failure into an unknown outcome.
    private void WakeAfter(TimeSpan wait)
    {
        var left = TimeSpan.FromTicks(Math.Max((request.Deadline - scheduler.Now).Ticks, 0));
        var isLast = left < 1.5 * wait;
        _timer?.Dispose();
        _timer = scheduler.Clock.CreateTimer(
            isLast ? static call => ((OpenCall)call!).Dispose() : static call => ((OpenCall)call!).Attempt(),
            this, isLast ? left : wait, Timeout.InfiniteTimeSpan);
    }

    private void End(Outcome? outcome)
    {
        if (_isOver) return;

        _isOver = true;
        _timer?.Dispose();
        request.Body = null;
        scheduler.Post(() => _ended.SetResult(outcome));
    }
}
