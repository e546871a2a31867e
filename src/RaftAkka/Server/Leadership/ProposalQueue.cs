using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>A proposal for an entry, and its proposer.</summary>
internal readonly record struct Proposal(IActorRef From, long Batch, EntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The request's activity if it is traced; otherwise null.</summary>
    public Activity? Trace { get; init; }

    /// <summary>The size of its entry, including the header, which is larger than a registration.</summary>
    public int RecordBytes => RecordCodec.HeaderBytes + Payload.Length;
}

/// <summary>
/// The proposals that a leader has accepted but not appended yet. All proposals that are in the mailbox at
/// one time share one write, and one message to each follower.
/// </summary>
internal sealed class ProposalQueue(ServerContext server, DiskMonitor disk, AwaitedEntries awaited)
{
    private readonly List<Proposal> _queued = [];
    private long _queuedBytes;

    /// <summary>The message that appends the queued proposals.</summary>
    public SelfTick FlushTick { get; } = new("Flush");

    /// <summary>Why further proposals are refused as busy; null if they are accepted.</summary>
    public string? BusyReason => BusyReasonWith(reserve: 0);

    /// <summary>The same for renewals of leases, which must not depend on the load.</summary>
    public string? UrgentBusyReason => BusyReasonWith(server.Settings.UrgentReserveBytes);

    /// <summary>The index that the next proposal will get.</summary>
    public LogIndex NextIndex => server.State.Log.Last.Index + _queued.Count + 1;

    private long UncommittedBytes => _queuedBytes + awaited.Bytes;

    public void Add(Proposal proposal)
    {
        _queued.Add(proposal);
        _queuedBytes += proposal.RecordBytes;
        FlushSoon();
    }

    public void FlushSoon()
    {
        if (_queued.Count > 0) FlushTick.Schedule(server.Self);
    }

    /// <summary>
    /// Converts all proposals to entries, which the caller must append. Their senders get an answer when they
    /// are applied.
    /// </summary>
    public LogSlice Take()
    {
        var (entries, now) = (new LogEntry[_queued.Count], server.CalendarTime);
        for (var i = 0; i < entries.Length; i++)
        {
            var proposal = _queued[i];
            var id = new EntryId(server.State.Term, server.State.Log.Last.Index + i + 1);
            DateTimeOffset? time = proposal.Kind is EntryKind.Commands or EntryKind.Clock ? now : null;
            entries[i] = LogEntry.Create(id, proposal.Kind, proposal.Payload.Span, time);
            if (proposal.Trace is { } trace) server.Times.Trace(id.Index, trace.Context);
            awaited.Add(new Waiter(id.Index, proposal.From, proposal.Batch), proposal.RecordBytes);
        }

        _queued.Clear();
        _queuedBytes = 0;
        return LogSlice.Of(entries);
    }

    /// <summary>
    /// Call when the leadership ends. Queued proposals are in no log. For entries in the log, the outcome
    /// depends on the next leader.
    /// </summary>
    public void RefuseAll()
    {
        server.Times.Clear();
        foreach (var proposal in _queued) server.Refuse(proposal.From, proposal.Batch, RefusalReason.NotLeader, "");
        foreach (var waiter in awaited.TakeAll()) server.Refuse(waiter.From, waiter.Batch, RefusalReason.LeadershipLost, "");
    }

    private string? BusyReasonWith(long reserve) => disk.BusyReasonWith(reserve) ?? server.MachineHealth.Suspension
        ?? (UncommittedBytes - reserve < server.Settings.UncommittedBytesMax
            ? null
            : $"{UncommittedBytes} bytes of entries are not committed and applied yet; the limit is "
                + $"{server.Settings.UncommittedBytesMax}");
}
