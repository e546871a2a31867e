using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Server.Roles;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Handlers;

/// <summary>Answers the requests that a leader would take. Only a stale read succeeds.</summary>
internal sealed class NotLeaderHandler(RoleContext context) : IMessageHandler
{
    private IActorRef Sender => context.Frame.Sender;

    private ServerContext Server => context.Server;

    public bool TryHandle(object message, Role role)
    {
        switch (message)
        {
            case ValidatedQueries({ Consistency: ReadConsistency.Stale } read):
                context.Reads.AnswerStale(read, Sender);
                return true;
            case ValidatedQueries(var read):
                Refuse(read.Batch);
                return true;
            case Propose propose:
                Refuse(propose.Batch);
                return true;
            case AskReadIndex ask:
                Server.Tell(ask.Header.Sender, new ReadIndexRefused(Server.Header, ask.Id));
                return true;
            case ChangeMembership change:
                Sender.Tell(new MembersNotChanged(change.Id, null, "", Server.View.Current));
                return true;
            case TransferLeadership request:
                Sender.Tell(new LeadershipNotTransferred(request.Id, "", Server.View.Current));
                return true;
            case ConfirmLeadership:
                Sender.Tell(LeadershipNotConfirmed.Instance);
                return true;
            case PrepareToStop:
                Sender.Tell(ReadyToStop.Instance);
                return true;
            case VerifyReplicas:
                return true;   // The client repeats it to the next leader.
            default:
                return false;
        }
    }

    private void Refuse(long batch) =>
        Server.Refuse(Sender, batch, RefusalReason.NotLeader, context.Identity.FactsForClients);
}
