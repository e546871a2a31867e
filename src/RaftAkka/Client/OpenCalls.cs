using RaftAkka.Protocol;

namespace RaftAkka.Client;

/// <summary>
/// The calls that the client has accepted and that have no outcome yet, with their deadlines. Some of them wait to be sent,
/// the others are in a batch.
/// </summary>
/// <param name="callsMax">The maximum number of open calls that are not urgent and do not queue.</param>
/// <param name="now">The time.</param>
internal sealed class OpenCalls(int callsMax, TimeSpan now)
{
    /// <summary>The maximum number of open urgent commands, beside the other calls.</summary>
    public const int UrgentMax = 65_536;

    /// <summary>Longer timeouts count as this one, so that deadlines do not overflow.</summary>
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(365);

    private readonly DeadlineWheel _deadlines = new(now);
    private readonly Backlog[] _backlogs = [new(callsMax), new(callsMax), new(callsMax)];
    private int _urgent, _queued;

    public int Count { get; private set; }

    /// <summary>The permits of all open calls, and perhaps of some that have ended.</summary>
    public HashSet<ISendPermit> Permits { get; } = [];

    /// <summary>The commands that wait to be sent.</summary>
    public WaitingCalls Commands { get; } = new(2 * callsMax);

    /// <summary>The urgent commands that wait to be sent.</summary>
    public WaitingCalls UrgentCommands { get; } = new(2 * UrgentMax);

    /// <summary>The linearizable queries that wait to be sent.</summary>
    public WaitingCalls Queries { get; } = new(2 * callsMax);

    /// <summary>The stale queries that wait to be sent.</summary>
    public WaitingCalls StaleQueries { get; } = new(2 * callsMax);

    /// <summary>The calls with a deadline, and those whose timeout has not begun.</summary>
    public IEnumerable<ClientCall> All => _deadlines.All().Concat(_backlogs
        .SelectMany(backlog => backlog.Calls)
        .Where(call => call is { IsOpen: true, Queueing.DelaysTimeout: true }));

    private IEnumerable<ICallQueue> AllWaiting => [UrgentCommands, Commands, Queries, StaleQueries, .. _backlogs];

    /// <summary>Accepts a call. If too many are open, the call ends at once, unless it queues.</summary>
    public bool TryAdd(ClientCall call, TimeSpan now)
    {
        if (call.IsOpen || call.HasEnded) return false;   // A duplicate, or canceled already.

        var ordinary = Count - _urgent - _queued;
        if (call.IsUrgent ? _urgent >= UrgentMax : call.Queueing is null && ordinary >= callsMax)
        {
            call.Refuse(
                call.IsUrgent
                    ? $"The client is busy: {_urgent} renewals and revocations wait for their results. This one was not sent. "
                        + "Renew many leases with one call."
                    : $"The client is busy: {ordinary} calls wait for their results (CallsInFlightMax). This one was not "
                        + "sent. Wait for some of them to end, or raise the limit.",
                FailureKind.ClientBusy);
            return false;
        }

        (call.IsOpen, call.IsInBacklog) = (true, call.Queueing is not null);
        if (call.Queueing is not { DelaysTimeout: true }) StartTimeout(call, now);
        if (call.Queueing?.Permit is { } permit) Permits.Add(permit);
        Count++;
        if (call.IsUrgent) _urgent++;
        if (call.IsInBacklog) _queued++;
        if (call.IsInBacklog) BacklogOf(call).Add(call);
        else WaitingFor(call).Add(call);
        return true;
    }

    /// <summary>Admits calls from the backlogs in place of those that have ended.</summary>
    public void Admit(TimeSpan now)
    {
        foreach (var backlog in _backlogs)
            while (backlog.TryAdmit(out var call))
            {
                if (call.Queueing!.DelaysTimeout) StartTimeout(call, now);
                WaitingFor(call).Add(call);
            }
    }

    /// <summary>Call when a call has its outcome, or is about to get it.</summary>
    public void Close(ClientCall call)
    {
        call.IsOpen = false;
        call.Batch = null;
        _deadlines.Remove(call);
        Count--;
        if (call.IsUrgent) _urgent--;
        if (call.Queueing is null) return;

        _queued--;
        BacklogOf(call).OnClosed(call);
    }

    /// <summary>The same for a call of a batch. Its number in the session is finished: the client does not send it again.</summary>
    public void Close(ClientCall call, OutgoingBatch batch)
    {
        Close(call);
        batch.OpenCalls--;
        batch.Session?.Finish(call.Sequence);
    }

    /// <summary>Refuses every call that waits to be sent.</summary>
    public void RefuseWaiting(string reason)
    {
        foreach (var waiting in AllWaiting)
            End(waiting, call => call.Refuse($"The {call.Noun} was not sent. {reason}", FailureKind.Permanent));
    }

    /// <summary>Ends every call that waits to be sent, because the servers do not permit it.</summary>
    public void DenyWaiting(string reason)
    {
        foreach (var waiting in AllWaiting) End(waiting, call => call.Deny(reason));
    }

    /// <summary>The same for commands only.</summary>
    public void DenyWaitingCommands(string reason)
    {
        foreach (var waiting in (ICallQueue[])[UrgentCommands, Commands, _backlogs[0]])
            End(waiting, call => call.Deny(reason));
    }

    private void End(ICallQueue waiting, Action<ClientCall> end)
    {
        foreach (var call in waiting.Calls)
        {
            if (!call.IsOpen) continue;

            Close(call);
            end(call);
        }

        waiting.Clear();
    }

    /// <summary>Finds the calls whose deadline has passed. They stay open.</summary>
    public void TakeExpired(TimeSpan now, List<ClientCall> expired) => _deadlines.TakeDue(now, expired);

    /// <summary>Finds all calls, at the end of the client.</summary>
    public void TakeAll(List<ClientCall> calls)
    {
        calls.AddRange(All);
        foreach (var call in calls) _deadlines.Remove(call);
    }

    public WaitingCalls WaitingFor(ClientCall call) =>
        call.IsUrgent ? UrgentCommands
        : call.Kind == ClientCallKind.Command ? Commands
        : call.Consistency == ReadConsistency.Stale ? StaleQueries
        : Queries;

    private Backlog BacklogOf(ClientCall call) =>
        _backlogs[call.Kind == ClientCallKind.Command ? 0 : call.Consistency == ReadConsistency.Stale ? 1 : 2];

    private void StartTimeout(ClientCall call, TimeSpan now)
    {
        call.Deadline = now + (call.Timeout < TimeoutMax ? call.Timeout : TimeoutMax);
        _deadlines.Add(call);
    }
}
