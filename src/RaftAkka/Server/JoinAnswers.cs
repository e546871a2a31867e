using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Roles;
using RaftAkka.Telemetry;

namespace RaftAkka.Server;

/// <summary>
/// Answers <see cref="AskToJoin"/>, the one message that a server accepts from strangers. With TLS, the
/// transport has checked that the sender has the role <c>peer</c> and a certificate for its host.
/// </summary>
internal sealed class JoinAnswers(RoleContext context)
{
    // All servers of the largest cluster may ask at once.
    private readonly RateLimit _limit =
        new(4 * Configuration.MembersMax, TimeSpan.FromSeconds(1), () => context.Server.Now);

    public void Answer(AskToJoin ask, IActorRef from, Role role)
    {
        var (server, members, founding) = (context.Server, context.Members, context.Applicant.Founding);
        if (!context.Applicant.HasBegun || !server.Parts.Peers.IsAt(ask.Address, from)
            || !_limit.TryTake(null, out _))
            return;

        var leads = role.Autopilot?.IsSettled == true;
        var standing = leads ? Standing.Leads
            : founding.IsTold ? Standing.Founds
            : founding.IsPossible ? Standing.Unfounded
            : Standing.KnowsCluster;
        var seat = members.Index > LogIndex.Zero ? members.FindAt(ask.Address) : null;
        var answer = new JoinAnswer(
            server.Header, standing, members.Index, members.Current.WithRemovedAtMost(0))
        {
            Seat = seat?.Id,
            WasRemoved = members.Current.Removed.Contains(ask.Header.Sender),
            IsSpare = server.Settings.IsSpare,
        };
        if (leads) answer = answer with { Obstacle = role.Autopilot!.Admit(ask, seat) };
        server.Parts.Peers.Answer(from, answer, server.Self);
    }
}
