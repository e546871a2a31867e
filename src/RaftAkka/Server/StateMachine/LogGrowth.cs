namespace RaftAkka.Server.StateMachine;

/// <summary>Counts the bytes of applied entries, and where the newest snapshot lies among them.</summary>
internal sealed class LogGrowth
{
    private long _atRequest;
    private long _atPeriodStart;

    /// <summary>All that was applied since the start of this process.</summary>
    public long Total { get; private set; }

    /// <summary>The total at the last entry of the newest snapshot.</summary>
    public long AtNewest { get; private set; }

    /// <summary>
    /// What counts towards the next snapshot: all since the newest was requested, even if it includes some of
    /// that. So a slow flush does not lengthen the period.
    /// </summary>
    public long InPeriod => Total - _atPeriodStart;

    public void OnApplied(long bytes) => Total += bytes;

    public void OnRequested() => _atRequest = Total;

    /// <param name="laterBytes">The size of the entries that were applied after the snapshot.</param>
    public void OnWritten(long laterBytes) => (AtNewest, _atPeriodStart) = (Total - laterBytes, _atRequest);

    /// <summary>Call when the server continues from a snapshot.</summary>
    public void OnResumed() => (_atRequest, _atPeriodStart, AtNewest) = (Total, Total, Total);
}
