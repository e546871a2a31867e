using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Bootstrap of a new cluster: the servers compare their lists of members before they elect the first leader,
/// whose list becomes the first entry of the log.
/// </summary>
/// <param name="server">The server.</param>
/// <param name="members">Its members.</param>
/// <param name="mayCampaign">Whether the server asks the others for votes, and so can expect answers.</param>
internal sealed class Bootstrap(ServerContext server, Members members, Func<bool> mayCampaign)
{
    private readonly BootstrapWait _wait = new();

    /// <summary>
    /// The list of members to send with a vote request while the cluster awaits bootstrap; otherwise null.
    /// </summary>
    public Configuration? List => IsAwaited ? members.Current : null;

    private bool IsAwaited => members.AwaitsBootstrap && !members.Current.IsEmpty;

    private IEnumerable<Member> OtherVoters =>
        members.Current.Servers.Where(member => member.IsVoter && member.Id != server.Id);

    /// <summary>Whether a candidate's list of members matches this server's.</summary>
    public bool AgreesOnMembers(ServerId requester, Configuration? list)
    {
        if (IsAwaited) _wait.Hear(requester, server.Now);
        if (IsAwaited && list is not null)
        {
            var difference = BootstrapLists.Difference(members.Current, list);
            if (_wait.Compare(requester, difference)) server.Events.BootstrapListsDiffer(requester, difference!);
        }

        return FoundingRule.Agrees(members.Current, members.AwaitsBootstrap, server.Settings.Joins, list);
    }

    public void OnAnswer(PreVoteReply reply)
    {
        if (!members.AwaitsBootstrap) return;

        _wait.Hear(reply.Header.Sender, server.Now);
        _wait.Answer(reply.Header.Sender, reply.Supports);
    }

    public void OnUnreachable(PeerUnreachable lost)
    {
        if (members.AwaitsBootstrap) _wait.Unreachable(lost.Peer, lost.Reason);
    }

    /// <summary>Logs a warning if the new cluster has been waiting for servers for some time.</summary>
    public void WarnIfDue()
    {
        if (IsAwaited && mayCampaign() && _wait.Warning(OtherVoters, server.Now) is { } warning)
            server.Events.AwaitsBootstrap(warning);
    }

    /// <summary>The servers for which the new cluster waits, and why; null if there are none.</summary>
    public string? Problem => IsAwaited && mayCampaign() ? _wait.Problem(OtherVoters, server.Now) : null;
}
