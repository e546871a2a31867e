namespace RaftAkka.Persistence.Handling;

/// <summary>The times that the options of projections and views share.</summary>
internal sealed record HandlerLimits(
    TimeSpan MinBackoff, TimeSpan MaxBackoff, TimeSpan? HandlerTimeout, TimeSpan MaxLag)
{
    public IEnumerable<string> Mistakes()
    {
        if (MinBackoff <= TimeSpan.Zero || MinBackoff > MaxBackoff || MaxBackoff > TimeSpan.FromDays(1))
            yield return $"The back-off is {MinBackoff} to {MaxBackoff}. Expected above 0, up to a day.";
        if (HandlerTimeout <= TimeSpan.Zero)
            yield return $"The handler's timeout is {HandlerTimeout}. Expected more than 0, or none.";
        if (MaxLag <= TimeSpan.Zero) yield return $"The maximum lag is {MaxLag}. Expected more than 0.";
    }

    public TimeSpan Backoff(int failures) =>
        TimeSpan.FromTicks((long)Math.Min(MinBackoff.Ticks * Math.Pow(2, failures - 1), MaxBackoff.Ticks));
}
