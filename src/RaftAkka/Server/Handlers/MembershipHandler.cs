using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>Handles the messages about bootstrap and cluster membership.</summary>
internal sealed class MembershipHandler(RoleContext context) : IMessageHandler
{
    private IActorRef Sender => context.Frame.Sender;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case InitCluster:
                // Ignore the request until the server knows what its directory holds. The client retries.
                if (context.Applicant.HasBegun) OnInit(role);
                return true;
            case PeerUnreachable lost:
                context.Bootstrap.OnUnreachable(lost);
                return true;
            case AskConfiguration ask:
                context.Inquiry.OnAsk(ask);
                return true;
            case ConfigurationReply reply:
                context.Inquiry.OnReply(reply);
                return true;
            case IPeerMessage refusal and (RemovalNotice or DiskRefused):
                OnRefused(refusal);
                return true;
            default:
                return false;
        }
    }

    private void OnInit(Role role)
    {
        var wasTold = context.Starter.Founding.IsTold;
        Sender.Tell(context.Starter.OnInit());
        if (wasTold || !context.Starter.Founding.IsTold) return;

        new JoinAnswers(context.Server, context.Members, context.Applicant).InviteFounders();
        role.OnToldToFound();
    }

    // Even a follower re-enters its role: it will no longer accept its leader's messages, so it must refuse
    // the waiting reads and stop reporting that leader to clients.
    private void OnRefused(IPeerMessage refusal)
    {
        if (context.Identity.OnRefused(refusal, Sender.Path.Address))
            context.Frame.BecomeFollower(leader: null);
        context.Applicant.OnRefused();
    }
}
