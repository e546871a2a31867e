using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Membership;

/// <summary>
/// A server's identity is its id together with the disk on which its log was created. A server that comes
/// back with the same id but another disk has forgotten what it promised, and must not count towards a
/// quorum. So a vote or an acknowledgement only counts if the sender's disk is the one in the current
/// configuration. A new cluster has no such configuration yet. Its first election needs all servers, so that
/// a wiped server cannot help to bootstrap the cluster a second time. The first leader's first entry then
/// contains all disk ids.
/// </summary>
internal sealed class DiskIdentity(ServerContext server, Members members)
{
    // The voters that refuse this server, each with the time of its last message.
    private readonly Dictionary<ServerId, TimeSpan> _refusedBy = [];

    public ContradictedLog Contradiction { get; } = new(server);

    private (ServerId By, TimeSpan At)? _removal;

    // Only the latest one, because a stranger can forge any number of them.
    private (ServerId Member, string Address, TimeSpan At)? _copy;

    /// <summary>Why the cluster no longer trusts this server, for the operator; null if it does.</summary>
    public string? Refusal { get; private set; }

    public bool IsRefused => Refusal is not null;

    public SplitWatch Split { get; } = new(server);

    /// <summary>Which voters refuse this server, too few to count, for the operator; null if there are none.</summary>
    public string? Doubt => !IsRefused && _refusedBy.Keys.Where(RefusedRecently).Order().ToArray() is { Length: > 0 } few
        ? ServerProblems.IsRefusedByFew(few)
        : null;

    /// <summary>The same text for clients; empty if the cluster trusts this server.</summary>
    public string FactsForClients => Refusal is { } refusal ? $"{server.Id} is no longer part of the cluster: {refusal}" : "";

    /// <summary>Which member has recently sent from a wrong address, for the operator; null if none has.</summary>
    public string? CopyProblem => _copy is var (member, address, at) && server.Now - at < server.Settings.ElectionTimeoutMax * 2
        ? ServerProblems.MemberHasCopy(member, address)
        : null;

    /// <summary>Whether this server may vote.</summary>
    public bool IsVoter => !IsRefused && members.Current.IsVoter(server.Id) && IsTrusted(server.Id, server.State.Disk);

    public CampaignRight CampaignRight
    {
        get
        {
            var known = DiskOf(server.Id);
            return IsRefused || !server.State.HasNextTerm
                || (known != DiskId.Unknown && !server.Rules.IsDisk(known, server.State.Disk))
                ? CampaignRight.None
                : members.CampaignRight;
        }
    }

    /// <summary>A server's disk in the current configuration.</summary>
    public DiskId DiskOf(ServerId id) => members.Current.Find(id)?.Disk ?? DiskId.Unknown;

    /// <summary>Whether votes and acknowledgements from a message's sender count.</summary>
    public bool IsTrusted(MessageHeader header) => IsTrusted(header.Sender, header.Disk);

    /// <summary>Notes an ignored message from an unknown address if it has the id and the disk of a member.</summary>
    public void OnUnknownAddress(MessageHeader header, Akka.Actor.Address from)
    {
        if (header.Disk != DiskId.Unknown && header.Disk == DiskOf(header.Sender))
            _copy = (header.Sender, ServerEvents.Printable(from), server.Now);
    }

    /// <summary>Handles a message that this server was removed, or that its disk is refused.</summary>
    /// <param name="message">A <see cref="DiskRefused"/> or a <see cref="RemovalNotice"/>.</param>
    /// <param name="from">The sender's address.</param>
    /// <returns>Whether this server accepts the refusal.</returns>
    public bool OnRefused(IPeerMessage message, Akka.Actor.Address from)
    {
        switch (message)
        {
            case DiskRefused refused when refused.Disk != server.State.Disk:
                return false;   // The message concerns an earlier disk of this server.
            case DiskRefused { IsRolledBack: false } when IsKnownByItsDisk:
                server.Events.IgnoresInvalid(
                    message, from, $"the committed configuration contains this server's disk {server.State.Disk}");
                return false;
            case DiskRefused refused when !IsConfirmed(refused, refused.View):
            case RemovalNotice notice when !IsConfirmed(notice, notice.View):
                server.Events.IsRefusedByFew(message.Header.Sender);
                return false;
            case DiskRefused refused:
                Refusal = refused.IsRolledBack
                    ? ServerProblems.IsRolledBack(refused.Header.Sender)
                    : ServerProblems.DiskIsRefused(refused.Header.Sender);
                server.Events.IsRefused(refused, server.State.Disk);
                TakeView(refused.View);
                return true;
            case RemovalNotice removed:
                _removal = (removed.Header.Sender, server.Now);

                // The list in the settings of an empty server may be older than any removal.
                var hasData = server.State.Log.Last.Index > LogIndex.Zero;
                if (hasData && SplitWatch.LeavesOutMajority(removed, members.Current))
                {
                    Refusal = ServerProblems.IsRemovedWithMajority(removed.Header.Sender);
                    server.Events.SeesSecondCluster(Refusal);
                }
                else if (members.SuccessorIn(removed.View) is { } successor)
                {
                    Refusal = ServerProblems.IsSucceeded(successor);
                    server.Events.Warn(LogId.Removed, Refusal);
                }
                else
                {
                    Refusal = ServerProblems.IsRemoved(removed.Header.Sender);
                    server.Events.Removed(removed.Header.Sender);
                }

                TakeView(removed.View);
                return true;
            default:
                return false;
        }
    }

    /// <summary>
    /// Withdraws a removal if a leader still sends entries, or the sender of the notice asks for a pre-vote. Neither happens for
    /// long after a real removal, so this server takes part again.
    /// </summary>
    /// <param name="message">A message from a trusted server.</param>
    /// <returns>Whether the removal was withdrawn.</returns>
    public bool TryWithdrawRemoval(IPeerMessage message)
    {
        if (_removal is not var (by, at) || server.Now - at < server.Settings.ElectionTimeoutMax * 2) return false;

        // Another member's request proves nothing: its log may lack the removal.
        var sender = message.Header.Sender;
        if (message is not AppendEntries && !(message is RequestPreVote && sender == by)) return false;

        (Refusal, _removal) = (null, null);
        server.Events.RemovalWasWrong(by, sender);
        return true;
    }

    // One faulty member must not shut out a voter, so those that do not refuse it must not have a majority. They refuse it when
    // it asks them for pre-votes. Members that were removed themselves may never answer, so they do not count: the sender says
    // who the members are. The leader's word is enough for a server that does not ask, because it does not vote, or because the
    // leader refuses its disk but still sends heartbeats.
    private bool IsConfirmed(IPeerMessage refusal, ClusterView? view)
    {
        var sender = refusal.Header.Sender;
        if (members.Current.IsVoter(sender)) _refusedBy[sender] = server.Now;
        if (server.View.Current.Leader == sender && (refusal is DiskRefused || !members.Current.IsVoter(server.Id))) return true;

        if (view is not { Members.Count: > 0 }) return members.Current.HasMajority(RefusedRecently);

        var present = view.Roster.Select(member => member.Server).ToHashSet();
        return !members.Current.IsEmpty && !MostObject(members.Current.Members.Where(member => member.IsVoter))
            && !MostObject(members.Current.Outgoing);

        bool MostObject(IEnumerable<Member> voters)
        {
            var all = voters.Select(voter => voter.Id).ToList();
            return 2 * all.Count(Objects) > all.Count;
        }

        bool Objects(ServerId voter) =>
            voter == server.Id || (!RefusedRecently(voter) && present.Contains(voter));
    }

    private bool RefusedRecently(ServerId voter) =>
        _refusedBy.TryGetValue(voter, out var at) && server.Now - at < server.Settings.ElectionTimeoutMax * 2;

    // A disk in a committed configuration remains valid as long as the server is a member.
    private bool IsKnownByItsDisk => members.At(server.State.CommitIndex)?.Find(server.Id)?.Disk == server.State.Disk;

    private bool IsTrusted(ServerId id, DiskId disk)
    {
        var known = DiskOf(id);
        return known == DiskId.Unknown
            ? disk == DiskId.Unknown || members.AwaitsBootstrap   // A log without disk ids is older than they are.
            : server.Rules.IsDisk(known, disk);
    }

    // A wiped server, or one that was offline for long, may only know removed members, where its clients
    // would find no server.
    private void TakeView(ClusterView? view)
    {
        if (members.IsDisplaced) return;

        if (view is { Members.Count: > 0 } && view.MembersIndex >= server.View.Current.MembersIndex)
            server.View.PublishMembers(view.Members, view.Withheld, view.MembersIndex);
    }
}
