using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Archiving;

/// <summary>Asks the server, in any role, for its <see cref="CommitState"/>.</summary>
internal sealed record AskCommitState : INoSerializationVerificationNeeded;

/// <summary>What backups need to know of their server.</summary>
/// <param name="Leads">The server's term if it leads; otherwise null.</param>
/// <param name="Founding">The cluster; none if it has no id yet.</param>
/// <param name="Base">The entry after which the log starts.</param>
/// <param name="Commit">The last entry that the server knows to be committed.</param>
internal sealed record CommitState(Term? Leads, FoundingId Founding, EntryId Base, EntryId Commit)
    : INoSerializationVerificationNeeded
{
    /// <summary>The members' addresses in the log.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>Orders the recoveries of a cluster by their time, whatever their volumes.</summary>
    public TokenOffset Tokens { get; init; }

    /// <summary>Whether the server runs at another address than its log says, and so may be a copy.</summary>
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

    /// <summary>The server's calendar time while its log ended there.</summary>
    public DateTimeOffset Clock { get; init; }

    public bool KnowsLeader { get; init; }
}

/// <summary>The server gives up leadership for good. Each is answered with <see cref="Retired"/>.</summary>
internal sealed record Retire : INoSerializationVerificationNeeded;

/// <summary>The server commits nothing as a leader after this entry.</summary>
internal sealed record Retired(LogIndex CommittedAsLeader) : INoSerializationVerificationNeeded;

/// <summary>The <see cref="BackupWatch"/> sends this regularly.</summary>
internal sealed record BackupTick : INoSerializationVerificationNeeded;

/// <summary>A job begins calls to the target, and the <see cref="BackupWatch"/> times them.</summary>
internal sealed record StepBegun(BackupJob Job) : INoSerializationVerificationNeeded;

/// <summary>Those calls have returned or failed.</summary>
internal sealed record StepEnded(BackupJob Job) : INoSerializationVerificationNeeded;

/// <summary>A purge, a stop or a follower's snapshot needs the log in the target soon.</summary>
internal sealed record HurryUp : INoSerializationVerificationNeeded;

/// <summary>The <see cref="LogShipper"/> may write a history, as the leader of a term.</summary>
internal sealed record ShippingBegun(Term Term, HistoryId History) : INoSerializationVerificationNeeded;

/// <summary>The <see cref="LogShipper"/> has stored a piece of that history.</summary>
internal sealed record Shipped(PieceName Piece) : INoSerializationVerificationNeeded;

/// <summary>The <see cref="LogShipper"/> no longer writes that history.</summary>
internal sealed record ShippingEnded : INoSerializationVerificationNeeded;

/// <summary>A full backup has its snapshot, and waits for a piece of the log that reaches it.</summary>
internal sealed record ShipNow : INoSerializationVerificationNeeded;

/// <summary>Another writer has been in the target, so the shipper chooses its history again.</summary>
internal sealed record ChooseAgain : INoSerializationVerificationNeeded;

/// <summary>Asks for a verified full backup. Answered with <see cref="FullBackupEnded"/>.</summary>
internal sealed record TakeFullBackup(HistoryId History) : INoSerializationVerificationNeeded;

/// <summary>Asks to read a full backup back. Answered with <see cref="FullBackupEnded"/>.</summary>
internal sealed record VerifyFullBackup(FullBackupName Name) : INoSerializationVerificationNeeded;

/// <summary>The work on a full backup is done, has failed, or was given up.</summary>
/// <param name="Verified">The backup if it is done.</param>
/// <param name="Failure">Why it has failed; null if it has not.</param>
internal sealed record FullBackupEnded(FullBackupName? Verified, string? Failure)
    : INoSerializationVerificationNeeded;

/// <summary>One of the <see cref="FullBackupOrders"/> waits.</summary>
internal sealed record FullBackupOrdered : INoSerializationVerificationNeeded;
