using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Messages.Peers;

/// <summary>
/// The leader replicates entries, or sends a heartbeat without any (§5.3). Duplicates and late or reordered
/// messages are harmless, because the follower keeps the entries that it already has.
/// </summary>
/// <param name="Header">Contains the leader's term.</param>
/// <param name="Previous">
/// The entry before the first of <paramref name="Entries"/>; which the follower must have.
/// </param>
/// <param name="Entries">The entries after <paramref name="Previous"/>; may be empty.</param>
/// <param name="LeaderCommit">The leader's commit index.</param>
/// <param name="Round">The leader's latest read round, which is returned with the answer.</param>
internal sealed record AppendEntries(
    MessageHeader Header, EntryId Previous, LogSlice Entries, LogIndex LeaderCommit, ReadRound Round) : IPeerMessage
{
    /// <summary>
    /// Whether the message only announces <see cref="LeaderCommit"/>. A follower with a matching log does not
    /// answer it, because the leader would learn nothing. With single commands, these answers were a quarter
    /// of all messages.
    /// </summary>
    public bool IsAnnouncement { get; init; }

    /// <summary>
    /// The memory limit that the leader has chosen for the state machine. The next leader assumes it for
    /// members that are down. 0 for none, and 1 if the leader does not know yet. Announcements omit it.
    /// </summary>
    internal long MemoryLimit { get; init; }

    /// <summary>
    /// The feature level that all members are known to have, passed on like the memory limit.
    /// </summary>
    internal byte SharedLevel { get; init; }

    /// <summary>
    /// A release level that all members have. Without it, a 0.8.0 follower assumes that they run older
    /// releases.
    /// </summary>
    internal ReleaseLevel SharedRelease { get; init; } = ReleaseLevel.V080;

    /// <summary>
    /// The <see cref="Rules.LogTerms.Outline"/> of the leader's log, for a follower whose log the leader has
    /// not matched yet; otherwise empty. It lets the follower detect that the leader lacks its committed
    /// entries, which a heartbeat or a snapshot alone may not reveal.
    /// </summary>
    internal IReadOnlyList<EntryId> Outline { get; init; } = [];

    /// <summary>The term of the leader's entry at an index; null if the outline begins later.</summary>
    internal Term? OutlinedTermAt(LogIndex index)
    {
        for (var i = Outline.Count - 1; i >= 0; i--)
            if (Outline[i].Index <= index) return Outline[i].Term;
        return null;
    }
}

/// <summary>
/// The follower's log agrees with the leader's up to an index, and is durable up to there. Duplicates and
/// late messages have no effect.
/// </summary>
/// <param name="Header">Contains the follower's current term.</param>
/// <param name="Matched">The last index that is known to agree and is durable.</param>
/// <param name="Round">The round of the answered message. The follower was in this term when that arrived.</param>
/// <param name="LeaseMilliseconds">
/// The duration of the vote lease: for this time after the message, by the follower's clock, it votes for no
/// other server. 0 without a lease.
/// </param>
internal sealed record AppendAccepted(
    MessageHeader Header, LogIndex Matched, ReadRound Round, long LeaseMilliseconds = 0) : IPeerMessage
{
    /// <summary>
    /// The last entry that the follower's state machine has applied. The leader uses it to find a successor
    /// with a working state machine. 0 if the follower's release does not send it.
    /// </summary>
    public LogIndex Applied { get; init; }

    /// <summary>The follower's release level.</summary>
    internal ReleaseLevel Release { get; init; } = ReleaseLevel.Current;

    /// <summary>The bytes of memory that the follower has for its state machine.</summary>
    internal long Capacity { get; init; }

    /// <summary>The follower's <see cref="IFeatureLevels.FeatureLevelMax"/>; 0 if not reported.</summary>
    internal byte FeatureLevel { get; init; }

    /// <summary>How much new data the follower's disk can accept after <see cref="Applied"/>.</summary>
    internal DiskRoom Room { get; init; }

    /// <summary>
    /// The follower's <see cref="Engines.StorageBacklog.Percent"/>. 0 below <see
    /// cref="Rules.BacklogRule.SlowFrom"/>.
    /// </summary>
    internal int Backlog { get; init; }

    /// <summary>How the follower's state compares with that of the other servers.</summary>
    internal ReplicaState Replica { get; init; }

    /// <summary>Why an outvoted follower asks for a snapshot.</summary>
    internal RepairNeed Need { get; init; }

    /// <summary>Whether the follower's settings let it take over from an unresponsive voter.</summary>
    internal bool IsSpare { get; init; }

    /// <summary>What the follower could do for the cluster if other servers failed.</summary>
    internal Fitness Fitness { get; init; }

    /// <summary>Whether clients wait for the follower's state, so that it needs each commit index at once.</summary>
    internal bool WantsCommits { get; init; }

    /// <summary>The follower's wall-clock time; null without backups.</summary>
    internal DateTimeOffset? Clock { get; init; }
}

/// <summary>
/// The follower does not have the entry before the sent ones (§5.3), or is in a later term. The answer
/// describes the conflict, so that the leader can skip a whole term at a time.
/// </summary>
/// <param name="Header">Contains the follower's current term.</param>
/// <param name="Rejected">The <see cref="AppendEntries.Previous"/> that the follower does not have.</param>
/// <param name="Conflict">
/// The follower's conflicting entry: its term, and the first index with this term in the follower's log. If
/// the log is shorter: term 0, and the index after its last entry.
/// </param>
/// <param name="Round">
/// As in <see cref="AppendAccepted"/>; none if the message was from an earlier term, whose rounds have no
/// meaning in this one.
/// </param>
/// <param name="LeaseMilliseconds">As in <see cref="AppendAccepted"/>.</param>
internal sealed record AppendRejected(
    MessageHeader Header, EntryId Rejected, EntryId Conflict, ReadRound Round, long LeaseMilliseconds = 0)
    : IPeerMessage;
