namespace RaftAkka.Client.Connections;

/// <summary>A request that the client sends again until it is answered. Every try has a number of its own.</summary>
internal abstract class PendingRequest
{
    private const int DoublingsMax = 3;

    private TimeSpan _since;   // The time of the latest try; after its refusal, the time of the next one.
    private int _timeouts;

    /// <summary>The number of the latest try.</summary>
    public long LatestTry { get; private set; }

    /// <summary>Whether the latest try waits for its answer.</summary>
    public bool IsInFlight { get; private set; }

    /// <summary>The number of refused tries. Each one lengthens the next pause.</summary>
    public int Refusals { get; private set; }

    public virtual void OnSent(long number, TimeSpan now) => (LatestTry, IsInFlight, _since) = (number, true, now);

    /// <summary>When the latest try was sent or confirmed; null if it does not wait for an answer.</summary>
    public TimeSpan? WaitingSince => IsInFlight ? _since : null;

    /// <summary>Restarts the timeout if the server confirms that it works on the latest try.</summary>
    /// <returns>Whether it does.</returns>
    public bool TryConfirm(IReadOnlyList<long> inProgress, TimeSpan now)
    {
        if (!IsInFlight || !inProgress.Contains(LatestTry)) return false;

        _since = now;
        return true;
    }

    public void RetryAt(TimeSpan due) => (IsInFlight, _since, Refusals) = (false, due, Refusals + 1);

    /// <summary>Call when the next try must wait. It stays due, and the latest one cannot time out.</summary>
    public void Postpone() => IsInFlight = false;

    /// <summary>Whether it is time for the next try.</summary>
    public bool IsDue(TimeSpan now) => !IsInFlight && _since <= now;

    /// <summary>
    /// Whether the latest try has had no answer for too long. A server may be slow rather than dead: every timeout gives it
    /// more time, so that retries do not add to its load.
    /// </summary>
    public bool TimesOut(TimeSpan now, TimeSpan timeout)
    {
        if (!IsInFlight || now - _since < timeout * (1 << Math.Min(_timeouts, DoublingsMax))) return false;

        _timeouts++;
        return true;
    }

    /// <summary>Call when the latest try was answered.</summary>
    protected void OnAnswered() => IsInFlight = false;
}
