using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Roles;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Handlers;

/// <summary>Handles requests for snapshots, and the reports of the actors that write and read them.</summary>
internal sealed class SnapshotHandler(RoleContext context) : IMessageHandler
{
    private SnapshotKeeper Snapshots => context.Snapshots;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case TakeSnapshot { PurgesThrough: null }:
                Snapshots.OnRequest(context.Frame.Sender);
                return true;
            case SaveState save when context.StopSnapshot.IsNeeded:
                role.Retire();
                context.StopSnapshot.Begin(context.Frame.Sender, save.IsDirectoryAway);
                return true;
            case SaveState:
                context.Frame.Sender.Tell(ReadyToStop.Instance);
                return true;
            case StopSnapshot.PollDue:
                context.StopSnapshot.Poll();
                return true;
            case SnapshotWritten written:
                Snapshots.OnWritten(written, role.LogNeededAfter, role.CheckpointNeeds);
                role.OnCompacted();
                Snapshots.Prune(role.SnapshotsInUse);
                return true;
            case SnapshotNotWritten failed:
                Snapshots.OnNotWritten(failed);
                return true;
            case SnapshotVerified verified:
                Snapshots.OnVerified(verified);
                return true;
            case SnapshotReceived received:
                role.OnSnapshotReceived(received);
                return true;
            case SnapshotDoesNotFit unfit:
                context.Disk.OnSnapshotDoesNotFit(unfit);
                return true;
            case SnapshotFits:
                context.Disk.OnSnapshotFits();
                return true;
            case SnapshotRestored restored:
                Snapshots.OnRestored(restored);
                Snapshots.Prune(role.SnapshotsInUse);
                return true;
            case SnapshotNotSent failed:
                Snapshots.OnNotSent(failed);
                role.OnSnapshotNotSent(failed);
                return true;
            default:
                return false;
        }
    }
}
