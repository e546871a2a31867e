using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;

namespace RaftAkka.TestKit.Checks;

/// <summary>
/// The rules for membership changes (§6): one change at a time, voters change through a joint configuration,
/// and each election or commit needs a quorum of the configuration that the candidate or leader has in
/// effect.
/// </summary>
internal sealed partial class ProtocolChecks
{
    // The servers that the leader of a term told to campaign.
    private readonly HashSet<(ServerId Target, Term In)> _told = [];
    private readonly Configurations _configurations;
    private readonly Dictionary<(ServerId Candidate, Term Term), HashSet<ServerId>> _ballots = [];
    private readonly Dictionary<(ServerId Candidate, Term Term), HashSet<ServerId>> _preVotes = [];
    private readonly Dictionary<ServerId, ClusterView> _views = [];
    private readonly Dictionary<ServerId, ClusterView> _passedOn = [];

    // The configurations that leaders have sent in replies to join requests. An index can have several,
    // because leaders may disagree about an uncommitted entry.
    private readonly Dictionary<(string Host, LogIndex Index), List<Configuration>> _namedByLeaders = [];

    /// <summary>The latest configuration that is known to be committed.</summary>
    public Configuration Members { get; private set; }

    /// <summary>How many changes of membership were committed.</summary>
    public int MemberChanges { get; private set; }

    /// <summary>How often a joint configuration was committed.</summary>
    public int JointChanges { get; private set; }

    /// <summary>The number of learners that have become voters.</summary>
    public int Promotions { get; private set; }

    /// <summary>Whether all configurations in the logs are committed.</summary>
    public bool IsMembershipSettled => !Members.IsJoint
        && _servers.Values.All(server => _configurations.Latest(server.Submitted).Entry.Index <= CommittedIndex);

    /// <summary>
    /// Whether the given configuration is not joint, and none of its members has an uncommitted
    /// configuration.
    /// </summary>
    public bool IsMembershipSettledFor(Configuration members) => !members.IsJoint
        && _servers.Values.All(server => members.Find(server.Server) is null
            || _configurations.Latest(server.Submitted).Entry.Index <= CommittedIndex);

    /// <summary>The committed configurations, in order.</summary>
    public List<Configuration> History { get; } = [];

    public bool WasAdmitted(ServerId server, DiskId disk) =>
        WasCommitted(members => members.Find(server)?.Disk == disk);

    /// <summary>
    /// Whether committed configurations list the server, but always with a disk other than this one.
    /// </summary>
    public bool HasOnlyOtherDisks(ServerId server, DiskId disk) =>
        !WasAdmitted(server, disk) && !WasAdmitted(server, DiskId.Unknown)
        && History.Exists(members => members.Find(server) is not null);

    public bool WasFullMember(ServerId server) =>
        WasCommitted(members => members.Find(server)?.Role is MemberRole.Voter or MemberRole.Replica);

    // Checks the logs as well as History, which shows a commit only once a server applies it, and a slow disk
    // can delay that. Replication by a later leader commits nothing (Raft paper, figure 8), so a voter counts
    // only if it has promised nothing in a later term.
    private bool WasCommitted(Predicate<Configuration> matches) =>
        History.Exists(matches) || _servers.Values.Any(server =>
            _configurations.Latest(server.Submitted) is var (entry, latest) && matches(latest)
            && IsDecided(
                server, entry, latest, server.State.Term, voter => _servers[voter].PromisedIn <= server.State.Term));

    /// <summary>Adds a server, unless it is known.</summary>
    public void AddServer(ServerId server) => _servers.TryAdd(server, new ServerShadow(server, StampOf));

    /// <summary>Call when a server publishes its view.</summary>
    public void OnView(ServerId server, ClusterView view) => _views[server] = view;

    /// <summary>Call when a server answers another that asks to join.</summary>
    /// <param name="host">The host that has asked. A server's host is named like its id without the generation.</param>
    /// <param name="answer">The answer.</param>
    public void OnJoinAnswer(string host, JoinAnswer answer)
    {
        if (answer.Standing != Standing.Leads) return;

        var key = (host, answer.MembersIndex);
        if (!_namedByLeaders.TryGetValue(key, out var named)) _namedByLeaders.Add(key, named = []);
        if (!named.Exists(answer.Members.IsSameAs)) named.Add(answer.Members);
    }

    /// <summary>The configuration that a server's log has in effect.</summary>
    public Configuration MembersOf(ServerId server) => _configurations.Latest(_servers[server].Submitted).Configuration;

    private bool HasPromised(ServerId server, LogIndex index, EntryStamp stamp) =>
        _servers.TryGetValue(server, out var shadow)
        && (shadow.Durable.Holds(index, stamp) || shadow.LostWithDisks.Any(lost => lost.Holds(index, stamp)));

    /// <summary>
    /// The configurations that may have committed an applied entry: the one at the entry, or a later one in this log or the
    /// leader's. Messages do not show which one it was.
    /// </summary>
    private Configuration[] DecidersOf(ServerShadow shadow, LogIndex index) =>
    [
        .. _configurations.From(shadow.Submitted, index).Select(found => found.Configuration),
        .. _configurations.WrittenIn(shadow.State.Term, after: shadow.Submitted.LastIndex),
    ];

    private void CheckNewConfiguration(ServerShadow leader, LogEntry entry)
    {
        var (before, old) = _configurations.At(leader.Submitted, entry.Index.Previous);
        var next = _configurations.Find(entry.Id);
        if (next is null)
        {
            _violations.Report("a configuration can be read", $"{leader.Server} writes {entry.Id}, which is none");
            return;
        }

        // Recording a disk changes no role, so it may happen during another change.
        if (DifferInDisksOnly(old, next)) return;

        _violations.Require(IsDecided(leader, before, old, entry.Term), "one change of membership at a time",
            $"{leader.Server} changes to {next} in {entry.Id}, and {old} of {before} is not committed by an entry of its term");
        _violations.Require(HaveCommonMajority(old, next), "voters change by way of a joint configuration",
            $"{leader.Server} goes from {old} of {before} to {next} in {entry.Id}");
    }

    // Whether the entry is committed: it, or a later entry, is of the leader's term and is durable on a
    // quorum.
    private bool IsDecided(
        ServerShadow leader, EntryId entry, Configuration configuration, Term term, Func<ServerId, bool>? counts = null)
    {
        for (var index = leader.Submitted.LastIndex; index > LogIndex.Zero && index >= entry.Index; index = index.Previous)
        {
            var stamp = leader.Submitted.At(index)!.Value;
            if (stamp.Term != term) return false;
            if (configuration.HasMajority(voter => HasPromised(voter, index, stamp) && counts?.Invoke(voter) != false))
                return true;
        }

        return false;
    }

    private static bool HaveCommonMajority(Configuration old, Configuration next)
    {
        var before = Voters(old.Members);
        return (old.IsJoint, next.IsJoint) switch
        {
            (false, false) or (true, false) => before.SequenceEqual(Voters(next.Members)),
            (false, true) => before.SequenceEqual(Voters(next.Outgoing)),
            (true, true) => false,
        };

        static IEnumerable<ServerId> Voters(IEnumerable<Member> members) =>
            members.Where(member => member.IsVoter).Select(member => member.Id);
    }

    private static bool DifferInDisksOnly(Configuration one, Configuration other) =>
        one.Members.Select(Nameless).SequenceEqual(other.Members.Select(Nameless))
        && one.Outgoing.Select(Nameless).SequenceEqual(other.Outgoing.Select(Nameless))
        && one.Removed.SequenceEqual(other.Removed);

    private static Member Nameless(Member member) => member with { Disk = DiskId.Unknown };

    private void OnMembersCommitted(LogEntry entry)
    {
        if (entry.Kind != EntryKind.Configuration || _configurations.Find(entry.Id) is not { } next) return;

        var old = Members;
        Members = next;
        History.Add(next);
        foreach (var member in next.Servers) AddServer(member.Id);
        if (DifferInDisksOnly(old, next)) return;

        MemberChanges++;
        if (next.IsJoint) JointChanges++;
        if (!next.IsJoint)
            Promotions += next.Members.Count(member =>
                member.IsVoter && _wereLearners.Remove(member.Id));
        _wereLearners.UnionWith(
            next.Members.Where(member => member.Role == MemberRole.Learner).Select(member => member.Id));
    }

    private readonly HashSet<ServerId> _wereLearners = [];

    /// <summary>A new leader was elected by the majorities of the configuration in its log before the election.</summary>
    private void CheckElected(ServerShadow leader, Term term)
    {
        var last = leader.Submitted.LastIndex;
        while (leader.Submitted.At(last)?.Term >= term) last = last.Previous;
        var configuration = _configurations.At(leader.Submitted, last).Configuration;
        var ballots = _ballots.GetValueOrDefault((leader.Server, term)) ?? [];
        if (leader.State.Term == term && leader.State.Vote == leader.Server) ballots.Add(leader.Server);
        _violations.Require(configuration.HasMajority(ballots.Contains), "a leader has the votes of a majority",
            $"{leader.Server} leads term {term} of {configuration} with the votes of {string.Join(' ', ballots.Order())}");
    }

    private void OnPreVote(ServerId voter, ServerId candidate, Term term) => Ballots(_preVotes, candidate, term).Add(voter);

    /// <summary>
    /// A server that requests votes must be a voter in its own log, and must have won the pre-vote. So a removed or
    /// partitioned server never raises the term of a cluster that has a leader (§4.2.3, §9.6).
    /// </summary>
    private void OnCampaign(ServerId candidate, RequestVote request)
    {
        var (term, last) = (request.Header.Term, request.LastLog);
        // The request waits for the disk. Meanwhile, another leader of the term may have extended the log.
        var log = _servers[candidate].Submitted;
        if (log.IdAt(last.Index) != last) return;

        var configuration = _configurations.At(log, last.Index).Configuration;
        var agree = Ballots(_preVotes, candidate, term);
        _violations.Require(
            configuration.IsVoter(candidate) || VotedBefore(candidate, log, last.Index),
            "only who votes, or did so till now, campaigns",
            $"{candidate} campaigns in term {term}; its log says {configuration}");
        if (request.IsTransfer)
        {
            _violations.Require(
                _told.Contains((candidate, new Term(term.Value - 1))), "nobody but a leader has a server campaign unasked",
                $"{candidate} campaigns in term {term} as if the leader of the term before had told it to");
            return;
        }

        _violations.Require(
            configuration.HasMajority(voter => voter == candidate || agree.Contains(voter)),
            "nobody campaigns who was not told that it may win",
            $"{candidate} campaigns in term {term} of {configuration}, where {string.Join(' ', agree.Order())} agreed");
    }

    // Whether the server was a voter before the most recent change of voters.
    private bool VotedBefore(ServerId server, ShadowLog log, LogIndex index)
    {
        var (entry, latest) = _configurations.At(log, index);
        var before = latest;
        while (entry.Index > LogIndex.Zero && before.HasSameVoters(latest))
            (entry, before) = _configurations.At(log, entry.Index.Previous);
        return before.IsVoter(server);
    }

    private static HashSet<ServerId> Ballots(
        Dictionary<(ServerId, Term), HashSet<ServerId>> all, ServerId candidate, Term term)
    {
        if (!all.TryGetValue((candidate, term), out var ballots)) all.Add((candidate, term), ballots = []);
        return ballots;
    }

    /// <summary>The members in a server's settings.</summary>
    public Func<ServerId, IReadOnlyList<MemberAddress>> MembersInSettings { get; init; } = _ => [];

    /// <summary>Whether all servers take the addresses from their settings.</summary>
    public bool PrefersMembersAddresses { get; init; }

    /// <summary>A server reports the members in its log, also after truncations and recoveries.</summary>
    private void CheckView(ServerId server)
    {
        if (!_views.TryGetValue(server, out var view)) return;

        var (entry, configuration) = _configurations.Latest(_servers[server].Submitted);
        if (entry == EntryId.Zero) return;   // The members in the settings, which differ for joining servers.
        if (view.MembersIndex == LogIndex.Zero && _servers[server].HasLost(entry.Index)) return;   // The same.

        var told = view.Members.OrderBy(member => member.Server).ToArray();
        _violations.Require(
            (PrecedesJoining(server, configuration)
                ? IsFromOutsideTheLog(server, view, told)
                : Says(configuration, told) || IsDisplacedView(server, configuration, told))
                || IsPassedOn(server, view, told, entry),
            "a server goes by the latest configuration in its log",
            $"{server} tells that the members are {string.Join(' ', view.Members)}; its log says {configuration} in {entry}");
    }

    private static bool PrecedesJoining(ServerId server, Configuration configuration) =>
        configuration.Find(server) is null && !configuration.Removed.Contains(server);

    // Configurations from before a server joined may belong to the cluster that this one was copied from. So
    // the server keeps reporting members from elsewhere: its settings, a leader's reply to its join request,
    // or a configuration that includes it.
    private bool IsFromOutsideTheLog(ServerId server, ClusterView view, MemberAddress[] told) =>
        (view.MembersIndex == LogIndex.Zero && told.All(member =>
            member.Server == server || MembersInSettings(server).Any(listed => listed.Address == member.Address)))
        || (_namedByLeaders.TryGetValue((server.WithoutGeneration().Value, view.MembersIndex), out var named)
            && named.Exists(members => Says(members, told)))
        || _configurations.All.Any(real =>
            real.Find(server) is not null && (Says(real, told) || IsDisplacedView(server, real, told)));

    // A server whose address in its settings differs from the one in its log may be a clone. It reports the
    // addresses from its settings, plus the addresses of members that were added or moved since it started.
    private bool IsDisplacedView(ServerId server, Configuration configuration, MemberAddress[] told)
    {
        var listed = MembersInSettings(server);
        bool IsListed(ServerId id, string? address) =>
            listed.Any(member => member.Server == id.WithoutGeneration() && member.Address == address);

        return (PrefersMembersAddresses || !IsListed(server, configuration.Find(server)?.Address))
            && told.All(member => configuration.Find(member.Server) is { } logged
                && (IsListed(member.Server, member.Address) || logged.Address == member.Address));
    }

    // Whether the view came from another server. Remembers the view, because that server may lose the
    // configuration entry later if the entry was not durable yet.
    private bool IsPassedOn(ServerId server, ClusterView view, MemberAddress[] told, EntryId latest)
    {
        if (HeardElsewhere(view.MembersIndex, latest).Any(other => Says(other, told)))
        {
            _passedOn[server] = view;
            return true;
        }

        return view.MembersIndex > latest.Index && _passedOn.TryGetValue(server, out var earlier)
            && earlier.MembersIndex == view.MembersIndex && earlier.Members.SequenceEqual(view.Members);
    }

    // A rejected server reports the view of the server that rejected it. That view comes from the other
    // server's log, or from its snapshot, in which case its index is the snapshot's last index. If both
    // servers have an entry at that index, the one with the higher term has replaced the rejected server's
    // entry.
    private IEnumerable<Configuration> HeardElsewhere(LogIndex index, EntryId latest) =>
        from other in _servers.Values
        where other.Submitted.LastIndex >= index
            && (index > latest.Index || (index == latest.Index && other.Submitted.IdAt(index).Term > latest.Term))
        select _configurations.At(other.Submitted, index).Configuration;

    private static bool Says(Configuration configuration, IEnumerable<MemberAddress> told) => told.SequenceEqual(
        configuration.Servers.Select(member => new MemberAddress(member.Id, member.Address) { Role = member.Role }));

    private void CheckConfiguration(ServerId server, StoredSnapshot snapshot)
    {
        if (snapshot.Last.Index > CommittedIndex) return;   // Another check reports this.

        var last = snapshot.Last.Index;
        var right = _configurations.At(_committedLog, last).Configuration;
        var found = right;
        var isReadable = snapshot.Head.Configuration.IsEmpty
            ? right == _configurations.Initial
            : ConfigurationCodec.TryDecode(snapshot.Head.Configuration.Span, out found);
        _violations.Require(isReadable && found!.IsSameAs(right), "committed configurations are the same on all servers",
            $"the snapshot of {snapshot.Last} at {server} says {found}, and the log {right}");
    }
}
