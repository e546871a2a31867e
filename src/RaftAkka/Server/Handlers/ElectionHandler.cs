using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>
/// Answers candidates, and reports the term to clients and to deposed leaders (§5.1, §5.2).
/// </summary>
internal sealed class ElectionHandler(RoleContext context) : IMessageHandler
{
    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case ClientAsksTerm(var batch):
                var server = context.Server;
                var reply = new TermReply(batch, server.Id, WitnessedTerm(role), server.State.Disk);
                context.Frame.Sender.Tell(new TermTold(reply), server.Self);
                return true;
            case RequestPreVote request:
                context.Elections.OnRequestPreVote(request, role.RefusesElections);
                return true;
            case RequestVote request:
                context.Elections.OnRequestVote(request);
                return true;
            case AppendEntries append:
                role.RejectOldLeader(append);
                return true;
            case InstallSnapshot install:
                role.RejectOldLeader(install);
                return true;
            default:
                return false;
        }
    }

    // A refused server and a leader report term 0, which confirms no read. A refused server learns of no
    // later term. A leader follows nobody: after a forced recovery, it may even lead the same term as the
    // server that the client reads from.
    private Term WitnessedTerm(Role role) =>
        context.Identity.IsRefused || role.Name == ServerRole.Leader ? Term.Zero : context.Server.State.Term;
}
