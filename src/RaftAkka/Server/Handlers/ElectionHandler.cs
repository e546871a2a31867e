using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>Answers candidates, and tells a deposed leader of the newer term (§5.1, §5.2).</summary>
internal sealed class ElectionHandler(RoleContext context) : IMessageHandler
{
    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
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
