using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Holds back unauthenticated commands at a new leader. A session asks the machine whether a password is
/// required, but a new leader, as after a restart, may not yet have applied the entry that turns passwords
/// on. Until it has applied all entries of earlier terms, clients that a password would keep out must retry.
/// </summary>
internal sealed class LoginGate(ServerContext server, Applier applier)
{
    /// <returns>
    /// Whether the proposal may enter the log. Otherwise its sender has been sent a refusal.
    /// </returns>
    public bool Admits(Propose propose, IActorRef sender)
    {
        if (!propose.IsGuarded || IsKnownToBeOpen()) return true;

        server.Refuse(
            sender, propose.Batch, RefusalReason.Busy, $"{server.Id} is still applying earlier entries.");
        return false;
    }

    // Check again, because the machine may have turned passwords on since the session asked.
    private bool IsKnownToBeOpen() =>
        ReadRule.KnowsCommitted(server.State.Log.Terms, applier.AppliedIndex, server.State.Term)
        && server.Parts.Features?.Value.Guard is not { RequiresLogin: true };
}
