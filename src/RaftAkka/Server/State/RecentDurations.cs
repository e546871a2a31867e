namespace RaftAkka.Server.State;

/// <summary>A usual duration: the median of the last three, which ignores one outlier.</summary>
internal sealed class RecentDurations
{
    private TimeSpan _first;
    private TimeSpan _second;
    private TimeSpan _third;

    public TimeSpan Median => TimeSpan.FromTicks(Math.Clamp(
        _third.Ticks, Math.Min(_first.Ticks, _second.Ticks), Math.Max(_first.Ticks, _second.Ticks)));

    public void Add(TimeSpan duration) => (_first, _second, _third) = (_second, _third, duration);

    /// <summary>Forgets all durations, and assumes this one.</summary>
    public void Reset(TimeSpan duration) => _first = _second = _third = duration;
}
