namespace RaftAkka.Coordination.Store;

/// <summary>The time limit that the requests of one operation share.</summary>
internal readonly struct OperationDeadline(TimeProvider time, TimeSpan timeout)
{
    private readonly long _started = time.GetTimestamp();

    /// <summary>The timeout for the next request: at least 1 ms, because the client refuses zero.</summary>
    public TimeSpan Remaining =>
        TimeSpan.FromTicks(Math.Max(TimeSpan.TicksPerMillisecond, (timeout - time.GetElapsedTime(_started)).Ticks));
}
