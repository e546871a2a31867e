using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>Answers questions about the server.</summary>
internal sealed class StatusHandler(RoleContext context, BackupHealth? backups) : IMessageHandler
{
    private IActorRef Sender => context.Frame.Sender;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case AskStatus ask:
                Sender.Tell(StatusFor(ask, role));
                return true;
            case AskProblems:
                Sender.Tell(ServerReports.Problems(context, role, backups));
                return true;
            case AskMembers:
                Sender.Tell(ServerReports.Members(context, role));
                return true;
            case AskHealingStep:
                Sender.Tell(ServerReports.Healing(context));
                return true;
            case AskCommitState:
                Sender.Tell(ServerReports.ForBackups(context, role));
                return true;
            case AskToken ask:
                Sender.Tell(context.Members.Current.Marks.Tokens.TokenAt(ask.Index));
                return true;
            case AskReplayProgress:
                var suspension = context.Server.MachineHealth.Suspension;
                Sender.Tell(new ReplayProgress(context.Applier.AppliedIndex, suspension));
                return true;
            default:
                return false;
        }
    }

    // Adds the facts that the host and the sessions actor have attached to the request on its way here.
    private ServerStatus StatusFor(AskStatus ask, Role role)
    {
        var status = ServerReports.Status(context, role, backups);
        return status with
        {
            Problems = [.. status.Problems, .. ask.HostProblems],
            Clients = ask.Clients,
            EndpointUrl = ask.EndpointUrl,
            Groups = ask.Groups,
            Level = role.Adoption?.StatusWith(ask.OldClient),
        };
    }
}
