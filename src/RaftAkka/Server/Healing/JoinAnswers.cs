using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Answers <see cref="AskToJoin"/>, the only message that a server accepts from non-members. With TLS, the
/// transport has checked that the sender has the role <c>peer</c> and a certificate for its host.
/// </summary>
internal sealed class JoinAnswers(ServerContext server, Members members, Applicant applicant)
{
    // All servers of the largest cluster may ask at once.
    private readonly RateLimit _limit =
        new(4 * Configuration.MembersMax, TimeSpan.FromSeconds(1), () => server.Now);

    /// <summary>Only a leader has an <paramref name="autopilot"/>.</summary>
    public void Answer(AskToJoin ask, IActorRef from, Autopilot? autopilot)
    {
        if (!applicant.HasBegun || !server.Parts.Peers.IsAt(ask.Address, from)
            || !_limit.TryTake(null, out _))
            return;

        // Confirm the sender's address here, because a member without its log sends no other message. But not
        // for a prompted request: an empty server may be asking a clone that has contacted it.
        if (!ask.IsPrompted) members.OnHeard(ask.Header.Sender, from);

        var leads = autopilot?.IsSettled == true;
        var standing = leads ? Standing.Leads : applicant.Starter.Founding.Standing;
        if (members.ForOthers is not { } told)
        {
            var withoutMembers = new JoinAnswer(server.Header, standing, LogIndex.Zero, Configuration.Empty)
            {
                Obstacle = $"{server.Id} may be a clone; its status says what to do",
            };
            server.Parts.Peers.Answer(from, withoutMembers, server.Self);
            return;
        }

        var seat = members.Index > LogIndex.Zero ? members.FindAt(ask.Address) : null;
        var answer = AnswerWith(standing, told) with
        {
            Seat = seat?.Id,
            WasRemoved = members.Current.Removed.Contains(ask.Header.Sender),
        };
        if (leads) answer = answer with { Obstacle = autopilot!.Admit(ask, seat) };
        server.Parts.Peers.Answer(from, answer, server.Self);
    }

    /// <summary>
    /// Pushes the member list to the other bootstrapping servers, which would otherwise only get it with
    /// their next question, seconds later. They only vote once they have it.
    /// </summary>
    public void InviteFounders()
    {
        if (members.ForOthers is not { } told) return;

        var answer = AnswerWith(applicant.Starter.Founding.Standing, told);
        foreach (var founder in told.Servers.Where(founder => founder.Id != server.Id))
            server.Parts.Peers.TellAt(founder.Address, answer, server.Self);
    }

    private JoinAnswer AnswerWith(Standing standing, Configuration told) =>
        new(server.Header, standing, members.Index, told.WithRemovedAtMost(0))
        {
            IsSpare = server.Settings.IsSpare,
            IsRestored = applicant.Starter.Log == OwnLog.Restored,
        };
}
