namespace RaftAkka.Telemetry;

/// <summary>
/// Limits the log lines and replies that others can cause. The memory is limited, too. Thread-safe.
/// </summary>
/// <param name="actionsMax">The maximum number of actions in a window.</param>
/// <param name="window">The length of a window, which begins with its first action.</param>
/// <param name="now">Returns the monotonic time.</param>
internal sealed class RateLimit(int actionsMax, TimeSpan window, Func<TimeSpan> now)
{
    private readonly HashSet<object> _taken = [];
    private TimeSpan _end = TimeSpan.MinValue;
    private long _suppressed;

    /// <summary>Whether the latest window allows no further action.</summary>
    public bool IsExhausted => _taken.Count == actionsMax;

    /// <summary>Whether an action is allowed now.</summary>
    /// <param name="key">If not null, a window allows one action for it.</param>
    /// <param name="suppressed">For a window's first action, how many the window before it refused.</param>
    public bool TryTake(object? key, out long suppressed)
    {
        lock (_taken)
        {
            suppressed = 0;
            if (now() >= _end)
            {
                (suppressed, _suppressed, _end) = (_suppressed, 0, now() + window);
                _taken.Clear();
            }

            if (!IsExhausted && _taken.Add(key ?? new object())) return true;

            _suppressed++;
            return false;
        }
    }
}
