using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Roles;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Handlers;

/// <summary>Takes the steps of a purge, which removes deleted data from the server's files.</summary>
internal sealed class PurgeHandler(RoleContext context) : IMessageHandler
{
    private readonly Purges _purges = new(context.Server, context.Applier, context.Snapshots);

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case TakeSnapshot { PurgesThrough: { } through }:
                _purges.OnRequest(through, context.Frame.Sender);
                return true;
            case StatePurging purging:
                _purges.OnState(purging);
                return true;
            case LogPurging purging:
                if (_purges.OnLog(purging)) role.OnCompacted();
                return true;
            default:
                return false;
        }
    }
}
