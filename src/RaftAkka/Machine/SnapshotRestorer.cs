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
/// Restores one snapshot on its own thread, and reports the result to its parent. Nothing else uses the
/// machine meanwhile.
/// </summary>
internal sealed class SnapshotRestorer(MachineSnapshots snapshots, IStateMachine machine, StateOnDisk? disk) : UntypedActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ICancelable _retry = Cancelable.CreateCanceled();
    private bool _lacksResources;

    public static Props Props(MachineSnapshots snapshots, IStateMachine machine, StateOnDisk? disk) =>
        Akka.Actor.Props.Create(() => new SnapshotRestorer(snapshots, machine, disk)).WithDispatcher(SnapshotWriter.Dispatcher);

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
            using var file = snapshots.Store.Read(snapshot);
            var sessions = SessionTable.Restore(file.Open(SnapshotSection.Sessions));
            isChanging = true;
            var state = file.Open(SnapshotSection.Machine);
            if (disk is not null) disk.Load(file.Head, state, () => snapshots.Writer.Tell(new DeleteOlder(snapshot.Last)));
            else if (file.Head.CheckpointBytes is null) machine.Restore(state);
            else throw StateErrors.NoEngine();
            file.Finish();
            snapshots.Store.JournalEnd.Write();

            // They share no file with it, and may have the state that it repairs.
            if (snapshot is { IsReceived: true, IsCheckpoint: true }) snapshots.Writer.Tell(new DeleteOlder(snapshot.Last));
            return new RestoreEnded((file.Head, sessions), Failure: null);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.OutOfResources && !isChanging)
        {
            if (!_lacksResources)
                _log.Warning(
                    LogId.FileNotOpened,
                    "raft {0}: the {1} cannot be opened at the moment: {2}. No data is lost. Retrying every {3}. {4}",
                    snapshots.Store.Server, snapshot, e.Message, SnapshotWriter.ResourcesRetryInterval, e.Advice);
            _lacksResources = true;
            return null;
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound && !isChanging)
        {
            return new RestoreEnded(Restored: null, new DamagedSnapshotException($"{e.Message}."));
        }
        catch (Exception e)
        {
            return new RestoreEnded(Restored: null, UserFailure.Printable(e));
        }
    }
}

/// <summary>A snapshot cannot be restored. The node stops, because it has no other state to continue with.</summary>
internal sealed class UnrestorableSnapshotException(StoredSnapshot snapshot, StateKind machine, Exception cause)
    : Exception($"The {snapshot} cannot be restored: {cause.Message}\n{AdviceFor(snapshot, machine)}", cause)
{
    private static string AdviceFor(StoredSnapshot snapshot, StateKind machine) =>
        snapshot.Head.Label.Kind.DiffersFrom(machine)
            ? $"A state machine of the kind '{snapshot.Head.Label.Kind}' wrote it, and this server runs one of the "
                + $"kind '{machine}'. The node stops.\n"
                + "Start the program that wrote the snapshot. If that program ran on this data by mistake, move "
                + $"{SnapshotFileNames.Directory}/{SnapshotFileNames.Of(snapshot.Last)} out of the data directory: the "
                + "server then starts from its log, or says that entries are missing."
            : "The node stops: its log starts after the snapshot, and its state may be incomplete.\n"
                + "If the state machine rejected the snapshot, start the program version that wrote it, or a newer one. "
                + "If the disk failed, remove this server from the cluster and add it again under a new server id.";
}
