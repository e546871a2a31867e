using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>Answers candidates, and tells the term to clients and to deposed leaders (§5.1, §5.2).</summary>
internal sealed class ElectionHandler(RoleContext context) : IMessageHandler
{
    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case ClientAsksTerm(var batch, var client):
                var (id, state) = (context.Server.Id, context.Server.State);
                client.Tell(new TermReply(batch, id, state.Term, state.Disk), context.Frame.Sender);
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
}
