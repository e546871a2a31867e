using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>
/// The servers' answers to one status call, and what they prove together. No conclusion depends on the order
/// of the answers.
/// </summary>
/// <param name="known">The members that the client knew before the call, from any server's view.</param>
internal sealed class StatusAnswers(IReadOnlyList<MemberAddress> known)
{
    // A leader that has heard a follower within this time vouches for it.
    private const long HeardMilliseconds = 1000;

    private readonly SortedDictionary<ServerId, ServerStatus> _statuses = [];
    private IReadOnlyList<MemberAddress>? _named;

    public IReadOnlyCollection<ServerStatus> All => _statuses.Values;

    /// <summary>Whether <see cref="Members"/> come from a log, and not only from settings.</summary>
    public bool AreMembersKnown => All.Any(HasMembersFromLog);

    /// <summary>The members in the best log; without one, every server that anyone has named.</summary>
    public IReadOnlyList<MemberAddress> Members => _named ?? known;

    /// <summary>The further members in the best log, whose addresses its server withholds.</summary>
    public IReadOnlyList<RosterEntry> Withheld => BestLog()?.View.Withheld ?? [];

    /// <summary>A server that speaks for the leader of a majority; null if no such leader is seen.</summary>
    public ServerStatus? Serving => Witnesses.FirstOrDefault(witness => HasMajority(witness, _ => true));

    /// <summary>The answering leader of a majority, or else of the latest term.</summary>
    public ServerStatus? Leader => Serving is { Role: ServerRole.Leader } serving
        ? serving
        : All.Where(status => status.Role == ServerRole.Leader).MaxBy(status => status.View.Term);

    /// <summary>The leader that answering servers follow, if it does not answer itself.</summary>
    public ServerId? UnreachableLeader =>
        (Serving ?? Witnesses.FirstOrDefault(witness => witness.View.Term == Term)) is
        { Role: not ServerRole.Leader } follower
            ? follower.View.Leader
            : null;

    /// <summary>The term of the leader that serves, or else the latest one.</summary>
    public Term Term => Serving?.View.Term ?? All.Select(status => status.View.Term).Append(Term.Zero).Max();

    /// <summary>Whether the leader and a majority that follows it have all answered.</summary>
    public bool HasQuorum => Leader is { } leader && HasMajority(leader, _statuses.ContainsKey);

    /// <summary>The servers that have answered, but are not among the members.</summary>
    public IEnumerable<ServerStatus> Outsiders => All.Except(Members.Select(StatusOf).OfType<ServerStatus>())
        .ExceptBy(Withheld.Select(member => member.Server), status => status.Server);

    // Leaders, and the followers of leaders that do not answer; the latest term first.
    private IEnumerable<ServerStatus> Witnesses => All
        .Where(status => HasMembersFromLog(status) && (status.Role == ServerRole.Leader
            || (status.View.Leader is { } named && !_statuses.ContainsKey(named))))
        .OrderByDescending(status => (status.View.Term, status.View.MembersIndex));

    /// <summary>
    /// Whether a server's list of members comes from a log. An empty or damaged server lists those in its
    /// settings, which may be only itself. The index is also 0 while the log agrees with the settings.
    /// </summary>
    public static bool HasMembersFromLog(ServerStatus status) => status.View.Members.Count > 0
        && (status.View.MembersIndex > LogIndex.Zero || status.Role == ServerRole.Leader
            || (status.LastIndex > LogIndex.Zero && (status.View.Roster.Count() > 1
                || status.Healing is HealingStep.None or HealingStep.RepairingState)));

    public void Add(ServerStatus status)
    {
        _statuses[status.Server] = status;
        _named = BestLog()?.View.Members
            ?? [.. All.SelectMany(Named).Concat(known).DistinctBy(member => member.Server)
                .DistinctBy(member => member.Address)];
    }

    // A server that heals may not know its new id yet, or may have lost the old one with its log.
    public ServerStatus? StatusOf(MemberAddress member) => _statuses.GetValueOrDefault(member.Server)
        ?? All.FirstOrDefault(status => Members.All(other => other.Server != status.Server)
            && (Generations.AreOfOneServer(status.Server, member.Server)
                || (status.Address == member.Address && status.Healing != HealingStep.None)));

    /// <summary>Whether a server follows the leader that a witness names.</summary>
    public bool Follows(ServerId server, ServerStatus witness) =>
        _statuses.TryGetValue(server, out var status)
            ? status.View.Leader == witness.View.Leader && status.View.Term == witness.View.Term
            : server == witness.View.Leader
                || witness.Progress.Any(progress => progress.Server == server && IsHeard(progress));

    /// <summary>Pairs of following voters: one has answered, and neither hears the other.</summary>
    public IEnumerable<(ServerId One, ServerId Other)> BrokenLinks()
    {
        if (Serving is not { } witness) return [];

        var followers = Members.Where(member => member.Role == MemberRole.Voter).Select(voter => voter.Server)
            .Where(voter => voter != witness.View.Leader && Follows(voter, witness)).ToArray();
        return followers.SelectMany((one, at) => followers.Skip(at + 1)
            .Where(other => _statuses.ContainsKey(one) || _statuses.ContainsKey(other))
            .Where(other => !Hears(one, other) && !Hears(other, one)).Select(other => (one, other)));
    }

    private bool Hears(ServerId one, ServerId other) =>
        _statuses.TryGetValue(one, out var status) && !status.Unheard.Contains(other);

    // A server that lags or was removed may know the latest term, and name members that have changed since.
    private ServerStatus? BestLog()
    {
        if (Serving is { Role: ServerRole.Leader } leader) return leader;
        if (Serving is { } witness)
            return All.Where(status => HasMembersFromLog(status) && Follows(status.Server, witness))
                .MaxBy(status => status.View.MembersIndex);

        return Witnesses.FirstOrDefault(one => one.Role == ServerRole.Leader && one.View.Term == Term)
            ?? All.Where(HasMembersFromLog).MaxBy(status => (status.View.MembersIndex, status.View.Term));
    }

    // A server that joins does not list itself.
    private static IEnumerable<MemberAddress> Named(ServerStatus status) => status.Address.Length == 0
        ? status.View.Members
        : status.View.Members.Append(new MemberAddress(status.Server, status.Address));

    private bool HasMajority(ServerStatus witness, Func<ServerId, bool> counts)
    {
        var voters = witness.View.Roster.Where(member => member.Role == MemberRole.Voter).ToArray();
        return voters.Count(one => counts(one.Server) && Follows(one.Server, witness)) > voters.Length / 2;
    }

    // A new leader counts silence from its election, also for a server that has never answered it.
    private static bool IsHeard(MemberProgress progress) => progress.SilentFor < HeardMilliseconds
        && (progress.Match > LogIndex.Zero || progress.SnapshotPercent > 0);
}
