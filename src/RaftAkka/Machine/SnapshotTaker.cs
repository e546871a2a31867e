using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Takes snapshots: the state is captured between two commands, and another actor writes it while commands
/// continue. For a machine on disk, that actor flushes the state first, and commands wait only for the
/// checkpoint.
/// </summary>
internal sealed class SnapshotTaker(
    IStateMachine machine, EntryApplier applier, MachineSnapshots snapshots, MachineFailureLog failures,
    MachineGate gate, StateOnDisk? disk)
{
    private IActorRef? _waiting;
    private long _bytesAtCapture;

    public bool IsTaking => _waiting is not null;

    // A second snapshot would keep a second copy of the state in memory.
    private string? Obstacle =>
        _waiting is not null ? "another snapshot is being written; try again when it is complete"
        : applier.IsSuspended ? "the state machine is suspended, as the server's status says"
        : applier.Last.Index == LogIndex.Zero ? "no entry has been applied yet, so there is nothing to write"
        : null;

    public void Take(IActorRef server)
    {
        if (Obstacle is { } obstacle)
        {
            server.Tell(new SnapshotNotWritten(obstacle, WasTried: false));
            return;
        }

        if (disk is not null)
        {
            _waiting = server;
            snapshots.Writer.Tell(new FlushState(disk.Copy));
            return;
        }

        if (Capture(server) is not { } state) return;

        _waiting = server;
        _bytesAtCapture = applier.AppliedBytes;
        snapshots.Writer.Tell(new WriteSnapshot(applier.Head, applier.Sessions.Capture(), state));
    }

    public void OnFlushed(StateFlushed flushed)
    {
        if (applier.IsSuspended || flushed.Copy != disk!.Copy)
        {
            OnEnded(new SnapshotNotWritten("the state was suspended or replaced", WasTried: false));
            return;
        }

        gate.Close();
        _bytesAtCapture = applier.AppliedBytes;
        snapshots.Writer.Tell(new WriteCheckpoint(applier.Head, applier.Sessions.Capture(), flushed.Copy));
    }

    /// <summary>Passes the writer's answer on to the server.</summary>
    public void OnEnded(object outcome)
    {
        if (outcome is SnapshotWritten written)
        {
            disk?.OnCheckpoint(written.Snapshot.Last.Index);
            outcome = written with { LaterBytes = applier.AppliedBytes - _bytesAtCapture };
        }

        _waiting?.Tell(outcome);
        _waiting = null;
    }

    // A failed capture has changed nothing, so the server can continue.
    private ISnapshotSource? Capture(IActorRef server)
    {
        try
        {
            return machine.CaptureSnapshot()
                ?? throw new InvalidOperationException("CaptureSnapshot returned null");
        }
        catch (Exception e)
        {
            var facts =
                $"the state machine failed to capture its state for a snapshot ({UserFailure.Describe(e)})";
            failures.Warn(
                LogId.SnapshotFailed, e, "raft {0}: {1}. The server continues, and its log grows until the "
                + "next snapshot succeeds. Fix the state machine.", snapshots.Server, facts);
            server.Tell(new SnapshotNotWritten(facts));
            return null;
        }
    }
}

/// <summary>What the machine needs for its snapshots.</summary>
/// <param name="Store">The snapshot store.</param>
/// <param name="Writer">The actor that writes snapshots.</param>
/// <param name="Server">The machine's server.</param>
internal sealed record MachineSnapshots(SnapshotStore Store, IActorRef Writer, ServerId Server)
{
    /// <summary>For a machine that takes no snapshots.</summary>
    public static readonly MachineSnapshots None = new(
        new SnapshotStore(() => throw new InvalidOperationException("there is no snapshot store")),
        ActorRefs.Nobody, new ServerId("none"));
}
