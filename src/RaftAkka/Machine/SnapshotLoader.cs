using System.Runtime.ExceptionServices;
using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;

namespace RaftAkka.Machine;

/// <summary>
/// Replaces the whole state with a snapshot. This takes as long as the state is large, and waits for the
/// disk, so a <see cref="SnapshotRestorer"/> does it on its own thread, behind the closed gate.
/// </summary>
internal sealed class SnapshotLoader(
    MachineFeatures features, EntryApplier applier, MachineSnapshots snapshots, MachineGate gate,
    IActorContext host, StateOnDisk? disk)
{
    private (StoredSnapshot Snapshot, IActorRef Server)? _restoring;

    public void Begin(StoredSnapshot snapshot, IActorRef server)
    {
        Invariant.Holds(snapshot.Last.Index >= applier.Last.Index, "a snapshot never moves the machine back");

        _restoring = (snapshot, server);
        gate.Close();
        host.ActorOf(SnapshotRestorer.Props(snapshots, features.Machine, disk))
            .Tell(new LoadSnapshot(snapshot));
    }

    public void OnEnded(RestoreEnded ended)
    {
        var (snapshot, server) = _restoring!.Value;
        _restoring = null;
        if (ended.Failure is OperationCanceledException && snapshots.Store.State.IsStopping) return;
        if (ended.Failure is StorageException storage) ExceptionDispatchInfo.Throw(storage);
        if (ended.Failure is { } failure)
            throw new UnrestorableSnapshotException(snapshot, features.Kind, failure);

        var (head, sessions) = ended.Restored!.Value;
        applier.ResumeFrom(head, sessions);
        server.Tell(new SnapshotRestored(applier.Last.Index, applier.SessionsNow));
        gate.Open();
    }
}
