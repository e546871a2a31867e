using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Roles;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Handlers;

/// <summary>Takes the messages with which a server finds damage, and joins or rejoins its cluster.</summary>
internal sealed class HealingHandler(RoleContext context) : IMessageHandler
{
    private readonly JoinAnswers _joins = new(context.Server, context.Members, context.Applicant);

    private IActorRef Sender => context.Frame.Sender;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case AskToJoin ask:
                _joins.Answer(ask, Sender, role.Autopilot);
                return true;
            case JoinAnswer answer:
                context.Applicant.OnAnswer(answer, Sender);
                return true;
            case Applicant.Tick:
                context.Applicant.OnTick();
                return true;
            case DiskReserved reserved:
                context.Applicant.OnReserved(reserved);
                return true;
            case DiskNotReserved failed:
                context.Applicant.Reservation.OnNotReserved(failed);
                return true;
            case FileCheckDue when !role.HearsPeers:
                Sender.Tell(new CannotReplaceFiles());
                return true;
            case IScrubReport report:
                if (role.HearsPeers && context.Scrub.Receive(report, Sender, role.Tolerance))
                    role.OnCompacted();
                return true;
            case BackupSnapshot or BackupSnapshotFailed:
                return true;   // A repair has asked for the snapshot, and finds it with its next heartbeat.
            default:
                return false;
        }
    }
}
