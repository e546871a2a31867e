using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Roles;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Handlers;

/// <summary>Handles clients' requests for full backups, and the requests of the backup actors.</summary>
internal sealed class BackupHandler(RoleContext context) : IMessageHandler
{
    private IActorRef Sender => context.Frame.Sender;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case OrderFullBackup order:
                OnOrder(order, role);
                return true;
            case RequestBackupSnapshot:
                context.Snapshots.OnBackupRequest(Sender);
                return true;
            case BackupTick:
                if (context.Snapshots.ResumeCompaction()) role.OnCompacted();
                return true;
            case Retire:
                role.Retire();
                Sender.Tell(new Retired(context.Server.State.CommittedAsLeader.Index));
                return true;
            default:
                return false;
        }
    }

    private void OnOrder(OrderFullBackup order, Role role)
    {
        if (role.Name != ServerRole.Leader) return;   // The client repeats its order to the next leader.

        const string noTarget = "It has no raft.backup.target. Set one on all servers.";
        Sender.Tell(context.Snapshots.Archive?.Order(order.Id)
            ?? new FullBackupProgress(context.Server.Id, FullBackupStage.Failed, noTarget));
    }
}
