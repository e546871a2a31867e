namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Remembers how often this instance has run each pending message, and whether it has failed. The journal
/// only counts claims, and it claims a message again while that waits behind others. Thread-safe.
/// </summary>
internal sealed class MessageAttempts
{
    /// <summary>
    /// A message that is canceled, or handled elsewhere, is never removed here. So the entries that are not
    /// among the last so many may be forgotten. Such a message counts from 1 again, and may run early once.
    /// </summary>
    public const int RememberedMin = 250_000;

    private readonly Lock _gate = new();
    private Dictionary<(long Token, long Due), History> _young = [];
    private Dictionary<(long Token, long Due), History> _old = [];

    /// <returns>The number of this run, from 1 on.</returns>
    public int OnRun(long token, long due) =>
        Update((token, due), static history => history with { Runs = history.Runs + 1 }).Runs;

    public void OnFailed(long token, long due) =>
        Update((token, due), static history => history with { HasFailed = true });

    public void OnHandled(long token, long due)
    {
        lock (_gate)
            if (!_young.Remove((token, due))) _old.Remove((token, due));
    }

    public bool HasFailed(long token, long due)
    {
        lock (_gate)
            return (_young.TryGetValue((token, due), out var history)
                || _old.TryGetValue((token, due), out history)) && history.HasFailed;
    }

    private History Update((long Token, long Due) message, Func<History, History> change)
    {
        lock (_gate)
        {
            if (!_young.Remove(message, out var history)) _old.Remove(message, out history);
            if (_young.Count == RememberedMin) (_old, _young) = (_young, []);
            return _young[message] = change(history);
        }
    }

    private readonly record struct History(int Runs, bool HasFailed);
}
