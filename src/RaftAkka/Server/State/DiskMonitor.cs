using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Server.State;

/// <summary>
/// Watches the server's own disk, so that a server with a full or hanging disk does not block the cluster.
/// Such a server cannot store a term or a vote, so it does not campaign or grant pre-votes, and transfers
/// leadership if it leads.
/// Deviation: in the paper a leader either works or has failed.
/// </summary>
internal sealed class DiskMonitor(ServerContext server)
{
    private readonly DiskHealth _health = new(server.Settings.ElectionTimeoutMax);

    public DiskState State => _health.StateAt(server.State.Ledger.OldestPending, server.Now);

    /// <summary>The state at the last <see cref="Check"/>, which other threads may read.</summary>
    public DiskState LastState { get; private set; } = DiskState.Healthy;

    public bool IsImpaired => State is DiskState.Full or DiskState.Slow;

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

    /// <summary>The disk's problem, for the operator; null if there is none.</summary>
    public string? Problem
    {
        get
        {
            if (_health.Full is { } full) return $"It cannot write: {full}";
            return State == DiskState.Slow ? ServerProblems.DiskIsSlow(server.State.Ledger.PendingBytes) : null;
        }
    }

    public void OnFull(LogOutOfSpace full)
    {
        if (_health.OnFull(full.Facts)) server.Events.DiskIsFull(full.Facts);
    }

    public void OnSpace()
    {
        if (_health.OnSpace()) server.Events.DiskHasSpace();
    }

    /// <summary>
    /// Logs when the disk becomes slow or fast again. Called with each heartbeat, election timeout and
    /// finished write.
    /// </summary>
    public void Check()
    {
        LastState = State;
        switch (_health.ReportSlow(LastState, server.Now))
        {
            case true:
                server.Events.DiskIsSlow(server.Settings.ElectionTimeoutMax, server.State.Ledger.PendingBytes);
                break;
            case false:
                server.Events.DiskIsFastAgain();
                break;
        }
    }
}
