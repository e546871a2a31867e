using Akka.Actor;

namespace RaftAkka.Tests.Backups;

/// <summary>A clock that only a test moves.</summary>
internal sealed class StoppedClock(DateTimeOffset start) : ITimeProvider
{
    public DateTimeOffset Now => start + MonotonicClock;

    public TimeSpan MonotonicClock { get; set; }

    public TimeSpan HighResMonotonicClock => MonotonicClock;
}
