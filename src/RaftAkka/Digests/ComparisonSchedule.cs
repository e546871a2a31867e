namespace RaftAkka.Digests;

/// <summary>
/// Decides when the next comparison is due. The pauses grow with the time that a digest takes, so a large
/// state costs the same share of a core as a small one. Every server keeps a schedule, so that a new leader
/// continues that of the last.
/// </summary>
/// <param name="interval">The shortest pause between regular comparisons; zero if there are none.</param>
/// <param name="start">The time at which the server started.</param>
internal sealed class ComparisonSchedule(TimeSpan interval, TimeSpan start)
{
    private const int RegularPauseFactor = 200;
    private const int ShortPauseFactor = 10;
    private const int DoublingsMax = 16;

    private static readonly TimeSpan ShortPauseMin = TimeSpan.FromMilliseconds(500);

    // A process that was paused during a digest has measured any duration.
    private static readonly TimeSpan PauseMax = TimeSpan.FromHours(1);

    private TimeSpan _last = start;
    private TimeSpan _duration;

    public void OnComparison(TimeSpan now) => _last = now;

    public void OnDigest(TimeSpan duration) => _duration = duration;

    /// <param name="now">The monotonic time.</param>
    /// <param name="isUrgent">Whether a server has restored its state.</param>
    /// <param name="incomplete">How many comparisons in a row have missed a server that was busy.</param>
    public bool IsDue(TimeSpan now, bool isUrgent, int incomplete)
    {
        if (interval == TimeSpan.Zero) return false;

        var passed = now - _last;
        if (passed >= interval && (passed >= RegularPauseFactor * _duration || passed >= PauseMax))
            return true;

        var perAttempt = passed / (1 << Math.Min(incomplete, DoublingsMax));
        return (isUrgent || incomplete > 0)
            && perAttempt >= ShortPauseMin && perAttempt >= ShortPauseFactor * _duration;
    }
}
