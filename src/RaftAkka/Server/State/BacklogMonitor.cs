using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Rules;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.State;

/// <summary>Knows the backlog of this server's own storage, and tells the operator if it lasts.</summary>
internal sealed class BacklogMonitor(ServerContext server)
{
    /// <summary>A burst of writes causes a shorter backlog, which nobody needs to hear of.</summary>
    public static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(2);

    // A transfer of leadership interrupts all clients.
    private static readonly TimeSpan TransferAfter = TimeSpan.FromSeconds(5);

    private TimeSpan? _slowSince;
    private TimeSpan? _severeSince;
    private TimeSpan? _pausedSince;

    /// <summary>Any thread may read it.</summary>
    public StorageBacklog Latest { get; private set; } = StorageBacklog.None;

    /// <summary>The percentage for the leader; 0 while it would slow nothing.</summary>
    public int SlowingPercent => Latest.Percent < BacklogRule.SlowFrom ? 0 : Latest.Percent;

    /// <summary>Whether the machine gets no further entries now.</summary>
    public bool PausesApplying => BacklogRule.Pauses(Latest, Leads);

    /// <summary>Whether another server should lead, if one has no backlog.</summary>
    public bool HindersLeading => server.Now - _severeSince >= TransferAfter;

    /// <summary>What the operator should know; null without a lasting backlog.</summary>
    public string? Problem { get; private set; }

    private bool Leads => server.View.Current.Leader == server.Id;

    public void OnMeasured(StorageBacklog backlog)
    {
        var now = server.Now;
        Latest = backlog;
        _slowSince = backlog.Percent >= BacklogRule.SlowFrom ? _slowSince ?? now : null;
        _severeSince = backlog.Percent >= BacklogRule.SevereFrom ? _severeSince ?? now : null;
        _pausedSince = PausesApplying && !Leads ? _pausedSince ?? now : null;
        Report(now - _slowSince >= ReportAfter ? ServerProblems.StorageIsBehind(backlog) : null);

        var isPaused = now - _pausedSince >= ReportAfter;
        if (isPaused && !server.MachineHealth.IsPaused)
            server.Events.Warn(LogId.ApplyingPaused, ServerProblems.MachineIsPaused);
        server.MachineHealth.IsPaused = isPaused;
    }

    private void Report(string? problem)
    {
        if (problem is not null && Problem is null) server.Events.Warn(LogId.StorageBehind, problem);
        if (problem is null && Problem is not null)
            server.Events.Inform(LogId.StorageCaughtUp, "the storage has caught up");
        Problem = problem;
    }
}
