namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>A wall clock that is wrong by some time. Its timers and its monotonic time are right.</summary>
internal sealed class SkewedClock(TimeProvider right) : TimeProvider
{
    public TimeSpan Skew { get; set; }

    public override long TimestampFrequency => right.TimestampFrequency;

    public override long GetTimestamp() => right.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => right.GetUtcNow() + Skew;

    public override ITimer CreateTimer(
        TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        right.CreateTimer(callback, state, dueTime, period);
}
