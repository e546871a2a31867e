using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Server.Messages;

/// <summary>
/// A <c>ClientSession</c> proposes an entry. The sender gets exactly one answer while the node is alive: <see
/// cref="ProposalApplied"/> from the machine, or <see cref="ProposalRefused"/> from the server.
/// </summary>
/// <param name="Batch">The session's number for the proposal, which is returned with the answer.</param>
/// <param name="Kind">The kind of the entry.</param>
/// <param name="Payload">The entry's payload, already validated by the session.</param>
internal sealed record Propose(long Batch, EntryKind Kind, ReadOnlyMemory<byte> Payload)
    : INoSerializationVerificationNeeded
{
    /// <summary>The request's activity if it is traced; otherwise null.</summary>
    public Activity? Trace { get; init; }

    /// <summary>
    /// Whether the entry may use the capacity that a busy leader reserves for urgent commands.
    /// </summary>
    public bool IsUrgent { get; init; }

    /// <summary>Whether it may enter the log only while the machine's data needs no password.</summary>
    public bool IsGuarded { get; init; }

    /// <summary>As <see cref="AskStatus.OldClient"/>.</summary>
    public string? OldClient { get; init; }
}

/// <summary>The entry is not in the log, or the outcome is unknown.</summary>
internal sealed record ProposalRefused(long Batch, RefusalReason Reason, ClusterView View, string Facts)
    : INoSerializationVerificationNeeded
{
    /// <summary>The commands that the refusal is about; empty for all.</summary>
    public IReadOnlyList<SequenceNumber> Causes { get; init; } = [];
}

/// <summary>
/// The node is about to stop. If the server leads, it transfers leadership. Answered with <see
/// cref="ReadyToStop"/> after that, or after a failed attempt.
/// </summary>
internal sealed class PrepareToStop : INoSerializationVerificationNeeded
{
    public static readonly PrepareToStop Instance = new();
}

/// <summary>
/// The node is about to stop, and no longer needs its server. Answered with <see cref="ReadyToStop"/> when
/// the backup target has the writes that the server has acknowledged, or after a time limit.
/// </summary>
internal sealed record FinishBackups : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>
/// The node is about to stop. Answered with <see cref="ReadyToStop"/> when the application's state machine is
/// saved in a snapshot, or after a time limit. A server with such a machine accepts no more writes.
/// </summary>
/// <param name="IsDirectoryAway">As in <c>FilesFinished</c>.</param>
internal sealed record SaveState(bool IsDirectoryAway = false)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>The requested step of the shutdown has ended, successfully or not.</summary>
internal sealed class ReadyToStop : INoSerializationVerificationNeeded
{
    public static readonly ReadyToStop Instance = new();
}

/// <summary>A health check asks for the server's problems. Answered with an array of <c>Problem</c>.</summary>
internal sealed record AskProblems : INoSerializationVerificationNeeded;

/// <summary>A health check asks for the server's <see cref="HealingStep"/>.</summary>
internal sealed record AskHealingStep : INoSerializationVerificationNeeded;

/// <summary>
/// A leader service asks for the fencing token of an entry. Answered with the token's number.
/// </summary>
internal sealed record AskToken(LogIndex Index) : INoSerializationVerificationNeeded;

/// <summary>A check of backups asks for the <see cref="ReplayProgress"/>.</summary>
internal sealed record AskReplayProgress : INoSerializationVerificationNeeded;

/// <summary>The last applied entry, and why the machine is suspended; null if it is not.</summary>
internal sealed record ReplayProgress(LogIndex Applied, string? Suspension) : INoSerializationVerificationNeeded;

/// <summary>The server has recovered its log and takes part in its group.</summary>
internal sealed record ServerReady(LogIndex Last);
