using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.State;

/// <summary>
/// Watches the server's own disk, so that a server with a full or hanging disk does not block the cluster.
/// Such a server cannot store a term or a vote, so it does not campaign or grant pre-votes, and transfers
/// leadership if it leads. A disk that is only slow is reported, and lengthens timeouts.
/// Deviation: in the paper a leader either works or has failed.
/// </summary>
internal sealed class DiskMonitor(ServerContext server)
{
    // A write waits for the sync in progress, for four syncs if it starts a segment, and for its own. The
    // seventh is a safety margin.
    private const int SyncsPerWriteMax = 7;

    // A state machine on disk applies nothing while its engine flushes and takes a checkpoint.
    private const int SyncsPerCheckpointMax = 12;

    private readonly DiskHealth _health = new(server.Settings.ElectionTimeoutMax);
    private SnapshotDoesNotFit? _unfit;

    public DiskState State => _health.StateAt(server.State.Ledger.OldestPending, server.Now);

    /// <summary>
    /// The state shown to the operator. A disk that accepts entries is shown as full if a needed snapshot
    /// does not fit.
    /// </summary>
    public DiskState ReportedState => SnapshotProblem is null ? State : DiskState.Full;

    /// <summary>
    /// Why a snapshot that the server still needs does not fit on the disk; null if there is no such problem.
    /// </summary>
    public string? SnapshotProblem =>
        _unfit?.Last.Index > server.State.CommitIndex || server.MachineHealth.Divergence is not null
            ? _unfit?.Problem
            : null;

    /// <summary>The reported state at the last <see cref="Check"/>, which other threads may read.</summary>
    public DiskState LastState { get; private set; } = DiskState.Healthy;

    /// <summary>Whether a new write would wait for long: the disk is full or stalled.</summary>
    public bool IsImpaired => _health.Full is not null || IsStalled;

    /// <summary>
    /// Whether a write has waited longer than slow syncs explain, or the disk is both stalled and backlogged.
    /// </summary>
    public bool Hangs =>
        server.Now - server.State.Ledger.OldestPending >= SyncsPerWriteMax * SyncMax || (IsBacklogged && IsStalled);

    /// <summary>Whether the disk is stalled for longer than its own recent syncs explain.</summary>
    public bool IsOverdue =>
        IsStalled && server.Now - server.State.Ledger.OldestPending >= SyncsPerWriteMax * SyncAllowance;

    /// <summary>
    /// The time that timeouts allow per sync: its typical duration, capped at <c>SyncMax</c>.
    /// </summary>
    public TimeSpan SyncAllowance => UsualSync < SyncMax ? UsualSync : SyncMax;

    /// <summary>Whether more bytes are waiting for the disk than the settings allow.</summary>
    public bool IsBacklogged => server.State.Ledger.PendingBytes >= server.Settings.UnsyncedBytesMax;

    /// <summary>Why the disk accepts no more entries; null if it does.</summary>
    /// <param name="reserve">The bytes that may wait for the disk beyond the limit.</param>
    public string? BusyReasonWith(long reserve)
    {
        if (_health.Full is { } full) return $"{server.Id} cannot write: {full}";
        return server.State.Ledger.PendingBytes - reserve >= server.Settings.UnsyncedBytesMax
            ? $"{server.Id} cannot write: its disk is slow, and {server.State.Ledger.PendingBytes} bytes are "
                + $"waiting for it; the limit is {server.Settings.UnsyncedBytesMax} (unsynced-bytes-max)"
            : null;
    }

    /// <summary>
    /// The problem to report if the data directory is no longer at its path; otherwise null.
    /// </summary>
    public string? DirectoryProblem { get; private set; }

    /// <summary>The disk's problem, for the operator; null if there is none.</summary>
    public string? Problem
    {
        get
        {
            if (_health.Full is { } full) return $"It cannot write: {full}";
            return State == DiskState.Slow ? ServerProblems.DiskIsSlow(Slowness) : null;
        }
    }

    private TimeSpan SyncMax => 2 * server.Settings.ElectionTimeoutMax;

    private TimeSpan UsualSync => _health.UsualSyncAt(server.Now);

    private bool IsStalled => _health.IsStalledAt(server.State.Ledger.OldestPending, server.Now);

    private string Slowness => server.Now - server.State.Ledger.OldestPending is { } waited && waited > 2 * UsualSync && IsStalled
        ? $"slow or hangs: a write has waited for {waited.TotalMilliseconds:0} ms, and "
            + $"{server.State.Ledger.PendingBytes} bytes are waiting"
        : $"slow: its recent syncs took {UsualSync.TotalMilliseconds:0} ms each";

    /// <summary>Call when writes have become durable, before the ledger is updated.</summary>
    public void OnWritten()
    {
        if (server.State.Ledger.OldestPending is { } submitted) _health.OnSynced(submitted, server.Now);
    }

    public void OnFull(LogOutOfSpace full)
    {
        if (!_health.OnFull(full.Facts)) return;

        server.Events.DiskIsFull(full.Facts);
        server.View.PublishObstacle($"{server.Id} cannot write: {full.Facts}");
    }

    public void OnMoved(DirectoryMoved moved) => DirectoryProblem = moved.Problem;

    public void OnSnapshotDoesNotFit(SnapshotDoesNotFit unfit) => _unfit = unfit;

    public void OnSnapshotFits() => _unfit = null;

    public void OnSpace()
    {
        if (_health.OnSpace()) server.Events.DiskHasSpace();
        server.View.PublishObstacle("");
    }

    /// <summary>
    /// Logs when the disk becomes slow or fast again. Called with each heartbeat, election timeout and
    /// finished write.
    /// </summary>
    public void Check()
    {
        if (SnapshotProblem is null) _unfit = null;
        LastState = ReportedState;

        var state = State;
        server.MachineHealth.Allowance = state == DiskState.Slow ? SyncsPerCheckpointMax * SyncAllowance : TimeSpan.Zero;
        switch (_health.ReportSlow(state, server.Now))
        {
            case true:
                server.Events.DiskIsSlow(Slowness);
                break;
            case false:
                server.Events.DiskIsFastAgain();
                break;
        }
    }
}
