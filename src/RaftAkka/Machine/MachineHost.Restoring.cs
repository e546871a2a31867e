using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Restoring: a snapshot replaces the machine's whole state. This takes as long as the state is large, so
/// another actor does it on its own thread; this actor's thread may be the log's or a socket's. Messages that
/// arrive meanwhile wait, and are handled in order afterwards.
/// </summary>
internal sealed partial class MachineHost
{
    private readonly Queue<(object Message, IActorRef From)> _waiting = new();
    private (StoredSnapshot Snapshot, IActorRef Server)? _restoring;

    private bool MustWait => IsInUse || _waiting.Count > 0;

    // Whether another thread uses the machine.
    private bool IsInUse => _restoring is not null || _isOnPool;

    private void OnRestoreSnapshot(RestoreSnapshot restore, IActorRef server)
    {
        Invariant.Holds(restore.Snapshot.Last.Index >= _applied, "a snapshot never moves the machine back");

        _restoring = (restore.Snapshot, server);
        Context.ActorOf(SnapshotRestorer.Props(_snapshots.Store, _machine)).Tell(new LoadSnapshot(restore.Snapshot));
    }

    private void OnRestoreEnded(RestoreEnded ended)
    {
        var (snapshot, server) = _restoring!.Value;
        _restoring = null;
        if (ended.Failure is { } failure) throw new UnrestorableSnapshotException(snapshot, failure);

        var (head, sessions) = ended.Restored!.Value;
        (_applied, _appliedTerm, _configuration) = (snapshot.Last.Index, snapshot.Last.Term, head.Configuration);
        (_sessions, _isSuspended) = (sessions, false);
        server.Tell(new SnapshotRestored(_applied, SessionsNow));
        AskWokenPolls();
        ResumeIfWaiting();
    }

    private void ResumeIfWaiting()
    {
        if (!IsInUse && _waiting.Count > 0) Self.Tell(Resume.Instance);
    }

    // Handles one message at a time, so that other actors run in between.
    private void OnResume()
    {
        var (message, from) = _waiting.Dequeue();
        Handle(message, from);
        ResumeIfWaiting();
    }

    private sealed class Resume
    {
        public static readonly Resume Instance = new();
    }
}

/// <summary>
/// Restores one snapshot on its own thread, and reports the result to its parent. Nothing else uses the
/// machine meanwhile.
/// </summary>
internal sealed class SnapshotRestorer(SnapshotStore store, IStateMachine machine) : UntypedActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ICancelable _retry = Cancelable.CreateCanceled();
    private bool _lacksResources;

    public static Props Props(SnapshotStore store, IStateMachine machine) =>
        Akka.Actor.Props.Create(() => new SnapshotRestorer(store, machine)).WithDispatcher(SnapshotWriter.Dispatcher);

    protected override void PostStop() => _retry.Cancel();

    protected override void OnReceive(object message)
    {
        if (message is not LoadSnapshot load)
        {
            Unhandled(message);
            return;
        }

        if (Load(load.Snapshot) is { } ended)
        {
            Context.Parent.Tell(ended);
            Context.Stop(Self);
            return;
        }

        _retry = Context.System.Scheduler.TellAfter(SnapshotWriter.ResourcesRetryInterval, Self, load);
    }

    // A failure of the machine or of the disk also fails the parent, because there is no way to recover here.
    // Only if the machine still has its earlier state, another attempt is possible.
    private RestoreEnded? Load(StoredSnapshot snapshot)
    {
        var isChanging = false;
        try
        {
            using var file = store.Read(snapshot);
            var sessions = SessionTable.Restore(file.Open(SnapshotSection.Sessions));
            isChanging = true;
            machine.Restore(file.Open(SnapshotSection.Machine));
            file.Finish();
            return new RestoreEnded((file.Head, sessions), Failure: null);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources && !isChanging)
        {
            if (!_lacksResources)
                _log.Warning(
                    LogId.FileNotOpened,
                    "raft {0}: the {1} cannot be opened at the moment: {2}. No data is lost. Retrying every {3}. {4}",
                    store.Server, snapshot, e.Message, SnapshotWriter.ResourcesRetryInterval, e.Advice);
            _lacksResources = true;
            return null;
        }
        catch (Exception e)
        {
            return new RestoreEnded(Restored: null, UserFailure.Printable(e));
        }
    }
}

/// <summary>A snapshot cannot be restored. The node stops, because it has no other state to continue with.</summary>
internal sealed class UnrestorableSnapshotException(StoredSnapshot snapshot, Exception cause) : Exception(
    $"The {snapshot} cannot be restored: {cause.Message}\n"
    + "The node stops: its log starts after the snapshot, and its state may be incomplete.\n"
    + "If the state machine rejected the snapshot, start the program version that wrote it, or a newer one. If the "
    + "disk failed, remove this server from the cluster and add it again under a new server id.",
    cause);
