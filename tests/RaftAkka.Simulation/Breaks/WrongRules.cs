using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>One of the protocol's decisions is wrong.</summary>
internal sealed class WrongRules(ServerRules rules) : Breakage
{
    public override ServerRules Rules => rules;

    /// <summary><c>commit-old-term</c>: a leader counts entries of older terms (§5.4.2, figure 8).</summary>
    public static WrongRules CommitOldTerm() => new(ServerRules.Default with
    {
        Commit = (_, onMajority, committed, _) => LogIndex.Max(onMajority, committed),
    });

    /// <summary><c>skip-prev-check</c>: a follower appends entries that do not follow its last matching one (§5.3).</summary>
    public static WrongRules SkipPreviousCheck() => new(ServerRules.Default with
    {
        Match = (log, previous, entries) => LogMatching.Compare(
            log, log.TermAt(previous.Index) is { } own ? previous with { Term = own } : previous, entries),
    });

    /// <summary><c>commit-unproven</c>: a follower commits entries without proof that they are the leader's.</summary>
    public static WrongRules CommitUnproven() => new(ServerRules.Default with
    {
        FollowCommit = (committed, leaderCommit, _) => LogIndex.Max(committed, leaderCommit),
    });

    /// <summary><c>install-goes-backwards</c>: a follower installs a snapshot that is older than its commit index.</summary>
    public static WrongRules InstallBackwards() => new(ServerRules.Default with { Install = (_, _) => true });

    /// <summary><c>wiped-disk-votes</c>: a server that comes back with an empty disk counts as the old one.</summary>
    public static WrongRules WipedDiskVotes() => new(ServerRules.Default with { IsDisk = (_, _) => true });

    /// <summary><c>rolled-back-disk-counts</c>: a server counts although the configuration marks its disk as rolled back.</summary>
    public static WrongRules RolledBackDiskCounts() => new(ServerRules.Default with
    {
        IsDisk = (known, spoken) => known == spoken || known == DiskId.RolledBack,
    });

    /// <summary><c>two-changes-at-once</c>: a leader starts a change before the previous one is committed.</summary>
    public static WrongRules TwoChangesAtOnce() => new(ServerRules.Default with
    {
        ChangeMembers = (members, _, _, changes) => MembershipRules.Decide(members, true, true, changes),
    });

    /// <summary><c>commit-with-one-majority</c>: during a voter change, a majority of the new voters is enough (§6).</summary>
    public static WrongRules CommitWithOneMajority() => new(ServerRules.Default with
    {
        OnMajority = (members, durableOn) => (members.IsJoint ? members.LeaveJoint() : members).OnMajority(durableOn),
    });

    /// <summary><c>learner-counts</c>: learners and replicas count like voters.</summary>
    public static WrongRules LearnerCounts() => new(ServerRules.Default with
    {
        OnMajority = (members, durableOn) =>
            new VoterSet(members.Servers.Select(server => server.Id)).OnMajority(durableOn),
    });

    /// <summary><c>read-index-too-early</c>: a leader gives a read index before it commits.</summary>
    public static WrongRules ReadIndexTooEarly() => new(ServerRules.Default with
    {
        ConfirmsRequest = (members, request) =>
            ReadRule.ConfirmsRequest(members, request with { KnowsCommitted = true }),
    });

    /// <summary><c>removed-server-campaigns</c>: a server that is not a voter, or was removed, campaigns.</summary>
    public static WrongRules RemovedServerCampaigns() => new(ServerRules.Default with
    {
        CampaignRight = (_, _, _) => CampaignRight.Full,
    });

    /// <summary><c>unchecked-appends</c>: a server accepts any append of a member, even from a second leader of its term.</summary>
    public static WrongRules UncheckedAppends() => new(ServerRules.Default with
    {
        Problem = (message, receiver) => message is AppendEntries ? null : MessageRule.Problem(message, receiver),
    });

    /// <summary><c>vote-twice</c>: a server votes for every candidate of a term (§5.2).</summary>
    public static WrongRules VoteTwice() => new(ServerRules.Default with
    {
        Vote = (state, last, candidate, term, candidateLast) =>
            VoteRule.Grants(state with { Vote = null }, last, candidate, term, candidateLast),
    });
}
