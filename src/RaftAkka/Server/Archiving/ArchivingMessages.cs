using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Archiving;

/// <summary>Asks the server, in any role, for its <see cref="CommitState"/>.</summary>
internal sealed record AskCommitState : INoSerializationVerificationNeeded;

/// <summary>The server state that the backup actors need.</summary>
/// <param name="Leads">The server's term if it leads; otherwise null.</param>
/// <param name="Founding">The cluster's founding id; none if it has no id yet.</param>
/// <param name="Base">The entry after which the log starts.</param>
/// <param name="Commit">The last entry that the server knows to be committed.</param>
internal sealed record CommitState(Term? Leads, FoundingId Founding, EntryId Base, EntryId Commit)
    : INoSerializationVerificationNeeded
{
    /// <summary>The members' addresses in the log.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>
    /// The fencing token offset, which orders a cluster's recoveries by time, whichever volumes they used.
    /// </summary>
    public TokenOffset Tokens { get; init; }

    /// <summary>Whether the server's address differs from the one in its log, so it may be a clone.</summary>
    public bool IsDisplaced { get; init; }

    /// <summary>The last entry that a snapshot can replace if the log fails to read it.</summary>
    public LogIndex Replaceable { get; init; }

    /// <inheritdoc cref="State.RaftState.CommittedAsLeader"/>
    public EntryId CommittedAsLeader { get; init; }

    /// <summary>
    /// An entry that the latest full backup must include. Otherwise a restore could have to replay the
    /// commands of two releases, and neither would reproduce the results of both.
    /// </summary>
    public LogIndex NeedsFullBackupOf { get; init; }

    /// <summary>The last entry of the log, whether it is committed or not.</summary>
    public EntryId Last { get; init; }

    /// <summary>The server's wall-clock time at a point when <c>Last</c> was its last entry.</summary>
    public DateTimeOffset Clock { get; init; }

    public bool KnowsLeader { get; init; }
}

/// <summary>
/// Tells the server to give up leadership permanently. Always answered with <see cref="Retired"/>.
/// </summary>
internal sealed record Retire : INoSerializationVerificationNeeded;

/// <summary>The server commits nothing as a leader after this entry.</summary>
internal sealed record Retired(LogIndex CommittedAsLeader) : INoSerializationVerificationNeeded;

/// <summary>The <see cref="BackupWatch"/> sends this regularly.</summary>
internal sealed record BackupTick : INoSerializationVerificationNeeded;

/// <summary>A job begins calls to the target, and the <see cref="BackupWatch"/> times them.</summary>
internal sealed record StepBegun(BackupJob Job) : INoSerializationVerificationNeeded;

/// <summary>Those calls have returned or failed.</summary>
internal sealed record StepEnded(BackupJob Job) : INoSerializationVerificationNeeded;

/// <summary>
/// Asks for a prompt upload of the log, because a purge, a stop or a follower's snapshot is waiting for it.
/// </summary>
internal sealed record HurryUp : INoSerializationVerificationNeeded;

/// <summary>The <see cref="LogShipper"/> may write a history, as the leader of a term.</summary>
internal sealed record ShippingBegun(Term Term, HistoryId History) : INoSerializationVerificationNeeded;

/// <summary>The <see cref="LogShipper"/> has stored a piece of that history.</summary>
internal sealed record Shipped(PieceName Piece) : INoSerializationVerificationNeeded;

/// <summary>The <see cref="LogShipper"/> no longer writes that history.</summary>
internal sealed record ShippingEnded : INoSerializationVerificationNeeded;

/// <summary>
/// Asks for a log piece now: a full backup has its snapshot, and waits until the uploaded log reaches the
/// snapshot's index.
/// </summary>
internal sealed record ShipNow : INoSerializationVerificationNeeded;

/// <summary>Another writer has changed the target, so the shipper must choose its history again.</summary>
internal sealed record ChooseAgain : INoSerializationVerificationNeeded;

/// <summary>Asks for a verified full backup. Answered with <see cref="FullBackupEnded"/>.</summary>
internal sealed record TakeFullBackup(HistoryId History) : INoSerializationVerificationNeeded;

/// <summary>Asks to read a full backup back. Answered with <see cref="FullBackupEnded"/>.</summary>
internal sealed record VerifyFullBackup(FullBackupName Name) : INoSerializationVerificationNeeded;

/// <summary>The work on a full backup has succeeded, failed, or been abandoned.</summary>
/// <param name="Verified">The backup if it is done.</param>
/// <param name="Failure">Why it has failed; null if it has not.</param>
internal sealed record FullBackupEnded(FullBackupName? Verified, string? Failure)
    : INoSerializationVerificationNeeded;

/// <summary>A request in <see cref="FullBackupOrders"/> is waiting.</summary>
internal sealed record FullBackupOrdered : INoSerializationVerificationNeeded;
