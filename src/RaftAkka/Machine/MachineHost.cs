using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Applies committed entries to the state machine, in order and each command once, and answers the waiting
/// clients. An exception from a command stops the node, which is not restarted: every server gets the same
/// exception from the same entry. Only an <see cref="UnknownCommandException"/> suspends the machine, because other
/// servers may know the command. An exception from a query or a capture only fails that query or snapshot.
/// </summary>
internal sealed partial class MachineHost : UntypedActor
{
    private readonly IActorRef _self;   // For the thread pool, where an actor has no context.
    private readonly IStateMachine _machine;
    private readonly ITimedMachine? _timed;
    private readonly MachineSnapshots _snapshots;
    private readonly MachineFailureLog _failedQueries;
    private readonly MachineFailureLog _failedCaptures;
    private SessionTable _sessions = new();
    private LogIndex _applied;
    private Term _appliedTerm;
    private bool _isSuspended;

    public MachineHost(Func<IStateMachine> createMachine, MachineSnapshots snapshots)
    {
        (_self, _machine, _snapshots) = (Self, Create(createMachine), snapshots);
        _timed = _machine as ITimedMachine;
        if (Context.Dispatcher is CallerRunsDispatcher && _machine is ILongRequests requests) _isLong = requests.IsLong;
        var (log, scheduler) = (Context.GetLogger(), Context.System.Scheduler);
        _failedQueries = new MachineFailureLog(log, () => scheduler.MonotonicClock);
        _failedCaptures = new MachineFailureLog(log, () => scheduler.MonotonicClock);
    }

    public static Props Props(Func<IStateMachine> createMachine) => Props(createMachine, MachineSnapshots.None);

    public static Props Props(Func<IStateMachine> createMachine, MachineSnapshots snapshots) =>
        Akka.Actor.Props.Create(() => new MachineHost(createMachine, snapshots));

    private SessionsNow SessionsNow => new(_sessions.Count, _sessions.Time, _timed?.NextTick);

    // An exception from the machine stops this actor, and its supervisors log it.
    protected override bool AroundReceive(Receive receive, object message)
    {
        try
        {
            return base.AroundReceive(receive, message);
        }
        catch (Exception e) when (UserFailure.Printable(e) is UnprintableException printable)
        {
            throw printable;
        }
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RestoreEnded ended: OnRestoreEnded(ended); break;
            case HandledOnPool handled: OnHandledOnPool(handled); break;
            case Resume: OnResume(); break;
            case var _ when MustWait: _waiting.Enqueue((message, Sender)); break;
            default: Handle(message, Sender); break;
        }
    }

    private static IStateMachine Create(Func<IStateMachine> createMachine)
    {
        try
        {
            return createMachine();
        }
        catch (Exception e) when (UserFailure.Printable(e) is UnprintableException printable)
        {
            throw printable;
        }
    }

    private void Handle(object message, IActorRef from)
    {
        if (!TryHandleOnPool(message, from)) HandleHere(message, from);
    }

    private void HandleHere(object message, IActorRef from)
    {
        switch (message)
        {
            case ApplyEntries apply: OnApplyEntries(apply, from); break;
            case AnswerQueries queries: OnAnswerQueries(queries, from); break;
            case AnswersSent: OnAnswersSent(); break;
            case AskPolls: OnAskPolls(); break;
            case PollsDue: OnPollsDue(); break;
            case Terminated stopped: OnSessionStopped(stopped.ActorRef); break;
            case SessionEvent activity: OnSessionEvent(activity, from); break;
            case CaptureSnapshot: OnCaptureSnapshot(from); break;
            case SnapshotWritten: OnSnapshotEnded(message); break;
            case SnapshotNotWritten: OnSnapshotEnded(message); break;
            case RestoreSnapshot restore: OnRestoreSnapshot(restore, from); break;
            default: Unhandled(message); break;
        }
    }

    private void OnApplyEntries(ApplyEntries apply, IActorRef server)
    {
        var (before, answered) = (_applied, 0);
        try
        {
            if (!_isSuspended) Apply(apply, ref answered);
        }
        catch (UnknownCommandException e)
        {
            // The state may include a part of this entry, so there are no queries and no snapshots from now on.
            _isSuspended = true;
            server.Tell(new MachineSuspended(UserFailure.Printable(e).Message));
            if (GiveUpPolls() is { Count: > 0 } polls) server.Tell(new ClientsNotServed([], polls));
        }

        if (_applied > before) server.Tell(new Applied(_applied, SessionsNow));
        AskWokenPolls();
        if (answered == apply.Waiters.Count) return;

        Invariant.Holds(_isSuspended, "every waiting client waits for an entry that was applied");
        server.Tell(new ClientsNotServed([.. apply.Waiters.Skip(answered)], []));
    }

    private void Apply(ApplyEntries apply, ref int answered)
    {
        foreach (var entry in apply.Entries)
        {
            Invariant.Holds(entry.Index == _applied.Next, "entries are applied in order, each once");

            var waiter = answered < apply.Waiters.Count && apply.Waiters[answered].Index == entry.Index
                ? apply.Waiters[answered]
                : (Waiter?)null;
            var results = Apply(entry, isAwaited: waiter is not null);
            (_applied, _appliedTerm) = (entry.Index, entry.Term);
            if (waiter is not { } waiting) continue;

            waiting.From.Tell(new ProposalApplied(waiting.Batch, entry.Index, results));
            answered++;
        }
    }

    private CommandResult[] Apply(LogEntry entry, bool isAwaited)
    {
        switch (entry.Kind)
        {
            case EntryKind.NoOp:
                return [];

            case EntryKind.Configuration:
                // A copy, so that snapshots do not keep the message's buffer in memory.
                _configuration = entry.Payload.ToArray();
                return [];

            case EntryKind.RegisterSession:
                _sessions.Register(entry.Index);
                return [];

            case EntryKind.OpenSession:
                var opening = DecodeOpening(entry);
                _sessions.Register(entry.Index, opening.Token, opening.Owner);
                return [];

            case EntryKind.CloseSession:
                _sessions.Close(DecodeClosing(entry).Session);
                return [];

            case EntryKind.Commands:
                if (isAwaited) return _sessions.Execute(entry.Index, Decode(entry), _machine, entry.Time);
                _sessions.ExecuteUnanswered(entry.Index, Decode(entry), _machine, entry.Time);
                return [];

            case EntryKind.Clock:
                var before = _sessions.Time;
                _sessions.Tick(DecodeTick(entry));
                _timed?.Tick(_sessions.Time - before, entry.Time ?? default);
                return [];

            case EntryKind.Queries:
                return [];   // From an old log. The client has its answer, or no longer waits for it.

            default:
                throw new InvariantBrokenException($"entry {entry} has a kind that this version does not support");
        }
    }

    private void OnSessionEvent(SessionEvent activity, IActorRef leader)
    {
        if (_sessions.Contains(activity.Session)) leader.Tell(new SessionConfirmed(activity));
    }

    private static SessionOpening DecodeOpening(LogEntry entry) =>
        SessionOpening.TryDecode(entry.Payload.Span, out var opening)
            ? opening
            : throw new InvariantBrokenException($"entry {entry} does not open a session, although a session actor encoded it");

    private static SessionClosing DecodeClosing(LogEntry entry) =>
        SessionClosing.TryDecode(entry.Payload.Span, out var closing)
            ? closing
            : throw new InvariantBrokenException($"entry {entry} does not close a session, although a leader wrote it");

    private static CommandBatch Decode(LogEntry entry) =>
        CommandBatch.TryDecode(entry.Payload, out var batch)
            ? batch
            : throw new InvariantBrokenException($"entry {entry} is not a batch of commands, although every session "
                + "checks this");

    private static ClockTick DecodeTick(LogEntry entry) =>
        ClockTick.TryDecode(entry.Payload.Span, out var tick)
            ? tick
            : throw new InvariantBrokenException($"entry {entry} is not a clock tick, although a leader wrote it");
}
