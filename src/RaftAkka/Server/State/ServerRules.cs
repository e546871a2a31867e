using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Server.State;

/// <summary>
/// The protocol's rules that the server uses, as one object. The rules themselves are in
/// <c>RaftAkka.Protocol</c>. The simulator replaces one by a wrong rule, to verify that its checks detect the
/// bug.
/// </summary>
internal record ServerRules
{
    public static readonly ServerRules Default = new();

    public Func<LogTerms, EntryId, LogSlice, LogMatch> Match { get; init; } = LogMatching.Compare;

    public Func<LogTerms, LogIndex, LogIndex, Term, LogIndex> Commit { get; init; } = CommitRule.Advance;

    public Func<LogIndex, LogIndex, LogIndex, LogIndex> FollowCommit { get; init; } = CommitRule.Follow;

    /// <summary>Whether a snapshot from the leader is newer than the commit index.</summary>
    public Func<EntryId, LogIndex, bool> Install { get; init; } = (last, committed) => last.Index > committed;

    public Func<Configuration, Func<ServerId, bool>, bool> ConfirmsRound { get; init; } = ReadRule.Confirms;

    public Func<Configuration, ReadRequestFacts, bool> ConfirmsRequest { get; init; } =
        ReadRule.ConfirmsRequest;

    public Func<Configuration, bool, bool, IReadOnlyList<MemberChange>, MembershipDecision> ChangeMembers { get; init; } =
        MembershipRules.Decide;

    /// <summary>The last index that is durable on a majority, given the durable index of each voter.</summary>
    public Func<Configuration, Func<ServerId, LogIndex>, LogIndex> OnMajority { get; init; } =
        (members, durableOn) => members.OnMajority(durableOn);

    public Func<ConfigurationHistory, ServerId, LogIndex, CampaignRight> CampaignRight { get; init; } =
        (members, server, committed) => members.RightOf(server, committed);

    /// <summary>Whether a message comes from the server's known disk.</summary>
    public Func<DiskId, DiskId, bool> IsDisk { get; init; } = (known, spoken) => known == spoken;

    public Func<HardState, EntryId, ServerId, Term, EntryId, bool> Vote { get; init; } = VoteRule.Grants;

    public virtual StartDecision Start(StartFacts facts) => StartRule.Decide(facts);

    /// <summary>
    /// The log corruption that an exception reports, or null. Only corruption justifies discarding the log.
    /// </summary>
    public virtual FoundDamage? DamageOf(Exception cause) => (cause as UnusableLogException)?.Damage;

    /// <summary>
    /// Whether the corruption is really on disk. One read may go wrong, so a second read must find it again.
    /// </summary>
    public virtual bool IsProven(FoundDamage damage, FoundDamage? foundBefore) => damage.Repeats(foundBefore);

    /// <summary>
    /// Whether to pause repairs, so that a disk that corrupts each new log does not keep the leader busy with
    /// snapshots.
    /// </summary>
    public virtual bool MustRest(int repairsInLastHour) => repairsInLastHour >= 20;

    /// <summary>Whether a server knows another server that it can ask for a repair.</summary>
    public virtual bool HasPeer(IEnumerable<string?> addresses, string? own) =>
        addresses.Any(address => address != own);

    public virtual JoinDecision Join(JoinFacts own, Member? seat) => JoinRule.Decide(own, seat);

    /// <summary>
    /// Whether a join request was made for the current configuration, given the two configurations' log
    /// indexes.
    /// </summary>
    public virtual bool IsCurrent(LogIndex seen, LogIndex present) => seen == present;

    public virtual IEnumerable<(HealingGuard Guard, string Facts)> Obstacles(
        Configuration members, Member? seat, Func<ServerId, MemberHealth> health) =>
        HealingRules.Obstacles(members, seat, health);

    public virtual bool IsFullMember(Configuration? committed, ServerId server) =>
        HealingRules.IsFullMember(committed, server);

    /// <summary>Why a member's message is impossible in the receiver's state; null if it is possible.</summary>
    public Func<IPeerMessage, ReceiverState, string?> Problem { get; init; } =
        (message, receiver) => MessageRule.Problem(message, receiver);
}
