using Akka.Actor;
using RaftAkka.Digests;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// Passes committed entries to the machine in order, from the cache or from disk. The number of bytes that
/// the machine has not applied yet is limited.
/// </summary>
internal sealed class Applier(ServerContext server, WaitingReads reads)
{
    private const int DispatchedBytesMax = 4 * 1024 * 1024;
    private const int SliceBytesMax = 256 * 1024;

    private readonly Queue<(LogIndex Through, int Bytes)> _dispatched = new();
    private long _dispatchedBytes;
    private DispatchRead? _read;
    private CaptureDigest? _capture;

    /// <summary>The last entry that was passed to the machine.</summary>
    public LogIndex DispatchedIndex { get; private set; }

    /// <summary>The last entry that the machine has applied.</summary>
    public LogIndex AppliedIndex { get; private set; }

    /// <summary>How far a journal had been applied before this start.</summary>
    public OffsetMarker? EarlierEnd { get; set; }

    /// <summary>The state of the sessions at <c>AppliedIndex</c>.</summary>
    public SessionsNow Sessions { get; private set; }

    /// <summary>The entries whose proposers are waiting for an answer.</summary>
    public AwaitedEntries Awaited { get; } = new();

    /// <summary>The storage's pending background work for the applied entries.</summary>
    public BacklogMonitor Backlog { get; } = new(server);

    public ReplayCheck Replay { get; } = new(server);

    /// <summary>Passes committed entries to the machine, up to the limit.</summary>
    public void Dispatch()
    {
        var (log, committed) = (server.State.Log, server.State.CommitIndex);
        server.Times.OnCommitted(committed);
        if (server.MachineHealth.Divergence is not null) return;

        if (_read is null) Replay.Prepare(DispatchedIndex);
        var limit = Replay.Limit(DispatchedIndex, committed);
        while (DispatchedIndex < limit && _dispatchedBytes < DispatchedBytesMax && _read is null
            && !Backlog.PausesApplying)
        {
            var through = _capture is null ? limit : LogIndex.Min(limit, _capture.Ask.Index);
            if (log.TryRead(DispatchedIndex.Next, through, SliceBytesMax) is { } entries)
            {
                Dispatch(entries);
                continue;
            }

            _read = new DispatchRead();
            server.Parts.Log.Tell(new ReadLog(DispatchedIndex.Next, through, SliceBytesMax, _read));
        }

        if (!server.MachineHealth.IsUnchecked) reads.OnDispatched(DispatchedIndex);
    }

    /// <summary>
    /// Passes a digest request to the machine, right after the entry at the request's index.
    /// </summary>
    public void Schedule(CaptureDigest capture)
    {
        _capture = capture;
        CaptureIfDue();
    }

    /// <summary>Stops applying and answering, because the machine's state is wrong.</summary>
    public void OnOutvoted(string problem)
    {
        (server.MachineHealth.Divergence, _read) = (problem, null);
        Replay.Cancel();
        server.Parts.Machine.Tell(SuspendMachine.Instance);
        reads.RefuseAhead();
    }

    /// <summary>Handles entries that were read from disk for the machine. Others are ignored.</summary>
    public void OnLogRead(LogRead read)
    {
        // The entries are for a follower, or a snapshot has replaced them.
        if (!ReferenceEquals(read.Token, _read)) return;
        Invariant.Holds(read.From == DispatchedIndex.Next && !read.Entries.IsEmpty, "committed entries can be read from disk");

        _read = null;
        Dispatch(read.Entries);
        Dispatch();
    }

    /// <returns>The size of the newly applied entries.</returns>
    public long OnApplied(Applied applied)
    {
        Advance(applied.Through, applied.Sessions);
        server.Times.OnApplied(applied.Through);
        var before = _dispatchedBytes;
        while (_dispatched.TryPeek(out var slice) && slice.Through <= applied.Through)
        {
            _dispatchedBytes -= slice.Bytes;
            _dispatched.Dequeue();
        }

        return before - _dispatchedBytes;
    }

    /// <summary>Call when the machine does not know a committed command.</summary>
    public void OnSuspended(MachineSuspended suspended)
    {
        server.MachineHealth.OnSuspended(suspended.Reason);
        server.Events.MachineIsSuspended(server.MachineHealth.Suspension!);
        reads.RefuseAhead();
    }

    /// <summary>
    /// Refuses the requests that the suspended machine did not serve. Other servers apply the commands, so clients get the
    /// results there.
    /// </summary>
    public void OnNotServed(ClientsNotServed clients)
    {
        var facts = server.MachineHealth.Suspension ?? "";
        foreach (var waiter in clients.Commands)
            server.Refuse(waiter.From, waiter.Batch, RefusalReason.LeadershipLost, facts);
        reads.Refuse(clients.Queries);
    }

    /// <summary>Call when the machine gets a snapshot instead of the entries up to an index.</summary>
    public void ResumeFrom(LogIndex snapshot)
    {
        (DispatchedIndex, _read, _capture) = (snapshot, null, null);
        Replay.Cancel();

        // Forget the dispatched entries: the snapshot includes them, and a suspended machine never reports
        // them as applied.
        _dispatched.Clear();
        _dispatchedBytes = 0;
        server.MachineHealth.OnRestoring();
        reads.OnDispatched(snapshot);
    }

    /// <summary>
    /// Call at startup if the state up to an entry is lost. Only a later snapshot can restore it.
    /// </summary>
    public void OnLost(LogIndex through) => (DispatchedIndex, AppliedIndex) = (through, through);

    /// <summary>Call when the machine has restored a snapshot.</summary>
    public void OnRestored(LogIndex through, SessionsNow sessions)
    {
        server.MachineHealth.OnRestored();
        Advance(through, sessions);
    }

    private void Advance(LogIndex through, SessionsNow sessions)
    {
        Invariant.Holds(through > AppliedIndex, "the applied index never goes back");
        Invariant.Holds(through <= server.State.CommitIndex, "only committed entries are applied");

        (AppliedIndex, Sessions) = (through, sessions);
        server.MachineHealth.OnApplied(isIdle: through == DispatchedIndex);
        server.Capacity.OnApplied();
        reads.OnApplied(through);
    }

    private void Dispatch(LogSlice entries)
    {
        DispatchedIndex = entries.Last.Index;
        _dispatched.Enqueue((DispatchedIndex, entries.RecordBytes));
        _dispatchedBytes += entries.RecordBytes;
        server.MachineHealth.OnDispatched();
        Replay.OnDispatching();
        server.Parts.Machine.Tell(new ApplyEntries(entries, Awaited.TakeThrough(DispatchedIndex))
        {
            SharedLevel = server.View.SharedLevel,
            AreDurableHere = server.State.Ledger.Durable >= DispatchedIndex,
        });
        CaptureIfDue();
        Replay.OnDispatched(DispatchedIndex);
    }

    private void CaptureIfDue()
    {
        if (_capture is not { } capture || capture.Ask.Index > DispatchedIndex) return;

        _capture = null;
        server.Parts.Machine.Tell(capture);
    }

    // The token identifies a read by reference, so it needs no content.
    private sealed class DispatchRead;
}
