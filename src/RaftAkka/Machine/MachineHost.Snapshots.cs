using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Taking snapshots: the state is captured between two commands, and another actor writes it while commands
/// continue.
/// </summary>
internal sealed partial class MachineHost
{
    private ReadOnlyMemory<byte> _configuration;
    private IActorRef _waitsForSnapshot = ActorRefs.Nobody;

    private void OnCaptureSnapshot(IActorRef server)
    {
        // A second snapshot would keep a second copy of the state in memory.
        if (!_waitsForSnapshot.IsNobody())
        {
            server.Tell(new SnapshotNotWritten("another snapshot is being written; try again when it is complete"));
            return;
        }

        if (_isSuspended)
        {
            server.Tell(new SnapshotNotWritten("the state machine is suspended, as the server's status says"));
            return;
        }

        if (_applied == LogIndex.Zero)
        {
            server.Tell(new SnapshotNotWritten("no entry has been applied yet, so there is nothing to write"));
            return;
        }

        if (CaptureMachine(server) is not { } machine) return;
        _waitsForSnapshot = server;
        var head = new SnapshotHead(new EntryId(_appliedTerm, _applied), _configuration);
        _snapshots.Writer.Tell(new WriteSnapshot(head, _sessions.Capture(), machine));
    }

    // A failed capture has changed nothing, so the server can continue.
    private ISnapshotSource? CaptureMachine(IActorRef server)
    {
        try
        {
            return _machine.CaptureSnapshot() ?? throw new InvalidOperationException("CaptureSnapshot returned null");
        }
        catch (Exception e)
        {
            var facts = $"the state machine failed to capture its state for a snapshot ({UserFailure.Describe(e)})";
            _failedCaptures.Warn(
                LogId.SnapshotFailed, e, "raft {0}: {1}. The server continues, and its log grows until the next "
                + "snapshot succeeds. Fix the state machine.", _snapshots.Server, facts);
            server.Tell(new SnapshotNotWritten(facts));
            return null;
        }
    }

    private void OnSnapshotEnded(object outcome)
    {
        _waitsForSnapshot.Tell(outcome);
        _waitsForSnapshot = ActorRefs.Nobody;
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
        new SnapshotStore(() => throw new InvalidOperationException("there is no snapshot store")), ActorRefs.Nobody, new ServerId("none"));
}
