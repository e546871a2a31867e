using Akka.Actor;
using Akka.Event;
using RaftAkka.Digests;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// The state machine's actor, which dispatches each message to a helper object. An exception from a command
/// stops the node without a restart, because every server gets the same exception from the same entry. But
/// <see cref="UnknownCommandException"/> only suspends the machine, because other servers may know the
/// command. An exception from a query or a capture only fails that query or snapshot.
/// </summary>
/// <remarks>
/// <c>MachineFeatures</c> finds the machine's optional interfaces once, also through wrappers.
/// <c>EntryApplier</c> applies entries, <c>QueryRunner</c> answers queries, and <c>MachineGate</c> holds
/// messages back while another thread is using the machine.
/// </remarks>
internal sealed class MachineActor : UntypedActor
{
    private readonly MachineGate _gate;
    private readonly StateOnDisk? _disk;
    private readonly SnapshotStore _store;
    private readonly EntryApplier _applier;
    private readonly QueryRunner _queries;
    private readonly ViewReads _views;
    private readonly Subscriptions _subscriptions;
    private readonly ViewSweeper _sweeper;
    private readonly SnapshotTaker _taker;
    private readonly SnapshotLoader _loader;
    private readonly DigestCaptures _digests;
    private readonly BacklogReporter _backlog;
    private readonly JournalEndWriter _journalEnd;

    public MachineActor(Func<MachineFeatures> create, MachineSnapshots snapshots, IMachineExecutor executor)
    {
        var features = Create(create);
        if (features.Kind == StateKind.Journal) PoolExecutor.LetCurrentActorFollow();
        _store = snapshots.Store;
        _disk = features.Disk is { } disk ? new(disk, features.Digest, _store.State, _store.JournalEnd.Note) : null;
        if (_disk is not null) features.LocallyRead?.OfferViews(_disk.TryOpenView);
        var answers = new QueryAnswers(Self, snapshots.Server, NewFailureLog(), _disk);
        _gate = new MachineGate(Self, executor, executor.SharesThreads(Context.Dispatcher));
        _applier = new EntryApplier(features, Self, _disk);
        _views = new ViewReads(features, Self, executor, answers, _disk);
        _subscriptions = new Subscriptions(features.Polling, Context, answers);
        _queries = new QueryRunner(features, Self, _gate, answers, _subscriptions, _views);
        _sweeper = new ViewSweeper(features.Views, Context, _gate, _subscriptions);
        _taker = new SnapshotTaker(features.Machine, _applier, snapshots, NewFailureLog(), _gate, _disk);
        _loader = new SnapshotLoader(features, _applier, snapshots, _gate, Context, _disk);
        _digests = new DigestCaptures(features.Machine, _disk ?? features.Digest, Context);
        _backlog = new BacklogReporter(_disk, Context.System.Scheduler, Self);
        _journalEnd = new JournalEndWriter(_store.JournalEnd, _gate, Context.System.Scheduler, Self);
        features.TypeWarnings?.LogTo(Context.GetLogger(), $"{snapshots.Server}");
    }

    public static Props Props(Func<IStateMachine> create, MachineSnapshots? snapshots = null) =>
        Props(() => new MachineFeatures(create()), snapshots ?? MachineSnapshots.None, ThreadExecutor.Instance);

    public static Props Props(
        Func<MachineFeatures> create, MachineSnapshots snapshots, IMachineExecutor executor) =>
        Akka.Actor.Props.Create(() => new MachineActor(create, snapshots, executor));

    protected override void PreStart() => _sweeper.Schedule();

    protected override void PostStop()
    {
        _subscriptions.Stop();
        _sweeper.Stop();
        _backlog.Stop();
        _journalEnd.Stop();
    }

    // An exception from the machine stops this actor, and its supervisors log it. So replace an exception
    // that cannot be printed.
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
            case MachineGate.WorkEnded ended: _gate.OnWorkEnded(ended); break;
            case CheckpointEnded: _gate.Open(); break;
            case MachineGate.Resume: _gate.OnResume(Handle); break;
            case var _ when _gate.MustWait: _gate.Hold(message, Sender); break;
            default: Handle(message, Sender); break;
        }
    }

    private void Handle(object message, IActorRef from)
    {
        if (message is AnswerQueries or CaptureDigest) EnsureOpen();

        switch (message)
        {
            case ApplyEntries apply: OnApplyEntries(apply, from); break;
            case AnswerQueries queries: OnAnswerQueries(queries, from); break;
            case AnswersSent: OnAnswersSent(); break;
            case ViewReads.ReadEnded ended: _views.OnReadEnded(ended); break;
            case ViewSweeper.Due: _sweeper.OnDue(); break;
            case BacklogReporter.Due: _backlog.Measure(); break;
            case JournalEndWriter.Due: _journalEnd.OnDue(); break;
            case LeaderKnown leader: _subscriptions.OnLeaderKnown(leader.IsKnown); break;
            case EndPolls: _subscriptions.AnswerAll(); break;
            case Subscriptions.AskPolls: _subscriptions.OnAskPolls(); break;
            case Subscriptions.PollsDue: _subscriptions.OnPollsDue(); break;
            case Terminated stopped: _subscriptions.OnSessionStopped(stopped.ActorRef); break;
            case SessionEvent activity: OnSessionEvent(activity, from); break;
            case CaptureSnapshot: OnCaptureSnapshot(from); break;
            case StateFlushed flushed: _taker.OnFlushed(flushed); break;
            case SnapshotWritten or SnapshotNotWritten: OnSnapshotEnded(message); break;
            case RestoreSnapshot restore: OnRestoreSnapshot(restore, from); break;
            case CaptureDigest capture: OnCaptureDigest(capture, from); break;
            case DigestComputed computed: OnDigestComputed(computed); break;
            case SuspendMachine: OnSuspendMachine(from); break;
            case AskMachineCreated: from.Tell(new MachineCreated()); break;
            default: Unhandled(message); break;
        }
    }

    // Opens an empty state on disk if none is open. If there were a snapshot, recovery would have restored it
    // before any entry, query or digest arrives.
    private void EnsureOpen()
    {
        if (_disk is null && _store.IsOnDisk) throw StateErrors.WrongMachine(_store.Server);
        if (_disk is not { IsOpen: false }) return;

        _store.MarkOnDisk();
        _disk.OpenEmpty();
    }

    private void OnApplyEntries(ApplyEntries apply, IActorRef server)
    {
        // Even a short write may wait for the disk, and the threads of sockets and timers must not.
        var mustNotBlock = SocketThreads.IsCurrent || TimerThread.IsCurrent;
        if (_gate.SharesThreads && ((_disk is not null && mustNotBlock) || _applier.IsLong(apply)))
        {
            ApplyOnExecutor(apply, server);
            return;
        }

        Apply(apply, server);
        OnStateChanged(server);
    }

    private void Apply(ApplyEntries apply, IActorRef server)
    {
        EnsureOpen();
        _applier.Apply(apply, server);
    }

    // A separate method, so that short writes allocate no closure.
    private void ApplyOnExecutor(ApplyEntries apply, IActorRef server) => _gate.RunLong(
        () =>
        {
            Apply(apply, server);
            _store.JournalEnd.Write();
        },
        then: () => OnStateChanged(server), mayFollow: _disk is not null);

    private void OnStateChanged(IActorRef server)
    {
        _journalEnd.OnStateChanged();
        _backlog.OnApplied(server);
        if (_applier.IsSuspended) Refuse([.. _subscriptions.GiveUp(), .. _views.GiveUp()], server);
        else _subscriptions.AskWoken();
    }

    private void OnAnswerQueries(AnswerQueries queries, IActorRef server)
    {
        if (_applier.IsSuspended)
        {
            Refuse(queries.Reads, server);
            return;
        }

        Invariant.Holds(
            queries.At <= _applier.Last.Index,
            "a read is answered after all entries that it must reflect are applied");
        _queries.Answer(queries, server);
    }

    private void OnAnswersSent()
    {
        _queries.Resume();
        _views.Resume();
        _subscriptions.AskWoken();
    }

    private void OnCaptureSnapshot(IActorRef server) => _digests.WhenSnapshotIsFree(() => _taker.Take(server));

    private void OnSnapshotEnded(object outcome)
    {
        _taker.OnEnded(outcome);
        _backlog.Measure();
    }

    private void OnCaptureDigest(CaptureDigest capture, IActorRef server) =>
        _digests.Begin(capture, server, _applier.IsSuspended ? null : _applier.Last.Index, _taker.IsTaking);

    private void OnDigestComputed(DigestComputed computed)
    {
        _disk?.ThrowIfFailed();
        _digests.OnComputed(computed);
    }

    private void OnSuspendMachine(IActorRef server)
    {
        _applier.Suspend();
        OnStateChanged(server);
    }

    // Release the waiting polls and reads first: a restore can take minutes, and other servers can answer
    // meanwhile.
    private void OnRestoreSnapshot(RestoreSnapshot restore, IActorRef server)
    {
        _subscriptions.AnswerAll();
        Refuse([.. _subscriptions.GiveUp(), .. _views.GiveUp()], server);
        _loader.Begin(restore.Snapshot, server);
        _backlog.OnRestoring(server);
    }

    private void OnRestoreEnded(RestoreEnded ended)
    {
        _loader.OnEnded(ended);
        _backlog.Measure();
    }

    private void OnSessionEvent(SessionEvent activity, IActorRef leader)
    {
        if (_applier.Sessions.Contains(activity.Session)) leader.Tell(new SessionConfirmed(activity));
    }

    private static void Refuse(IReadOnlyList<QueuedRead> reads, IActorRef server)
    {
        if (reads.Count > 0) server.Tell(new ClientsNotServed([], reads));
    }

    private static MachineFailureLog NewFailureLog()
    {
        var scheduler = Context.System.Scheduler;
        return new MachineFailureLog(Context.GetLogger(), () => scheduler.MonotonicClock);
    }

    private static MachineFeatures Create(Func<MachineFeatures> create)
    {
        try
        {
            return create();
        }
        catch (Exception e) when (UserFailure.Printable(e) is UnprintableException printable)
        {
            throw printable;
        }
    }
}
