using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// The erase command below feature level 7. It removes an id with the messages that it has sent, and then
/// does what <see cref="ContinueErasing"/> does. From level 7 on, the journal applies <see cref="ToErase"/>
/// instead.
/// </summary>
internal sealed record EraseId(ReadOnlyMemory<byte> Id) : JournalCommand
{
    public override ReadOnlyMemory<byte> Scope => Id;

    /// <summary>
    /// Converts to the newer command. It lists no recipients, because this command's sender cancels their
    /// reminders.
    /// </summary>
    public EraseWithRecipients ToErase() => new(Id, Recipients: []);
}

/// <summary>
/// As <see cref="EraseId"/>, but the messages that the id has sent survive, and the reminders to its
/// recipients are removed. While a message to one of the recipients is pending, the reply is
/// <see cref="MessagePending"/>. If the id is already erased and has had no event since, pending messages
/// neither block the command nor are dropped.
/// </summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Recipients">The names under which the id gets messages and reminders.</param>
internal sealed record EraseWithRecipients(ReadOnlyMemory<byte> Id, IReadOnlyList<string> Recipients)
    : JournalCommand
{
    public const int RecipientsMax = 16;

    /// <summary>Whether it drops the pending messages to the recipients, and is never refused.</summary>
    public bool DropsMessages { get; init; }

    /// <summary>
    /// Whether the id belongs to an aggregate, even if only an actor has written to it so far.
    /// </summary>
    public bool IsAggregate { get; init; }

    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>
/// Stores decisions, and erases their aggregate in the same step. Pending messages to the aggregate do not
/// block the erase, and are not dropped. The reply is that of an ordinary write, so
/// <see cref="ContinueErasing"/> must follow.
/// </summary>
internal sealed record StoreAndErase : StoreDecisions
{
    [SetsRequiredMembers]
    public StoreAndErase(StoreDecisions write, string recipient)
        : base(write) => (Recipient, Headers) = (recipient, (write as StoreLargeDecision)?.Headers);

    /// <summary>The name under which the aggregate gets reminders.</summary>
    public string Recipient { get; }

    /// <summary>Null unless the write is a <see cref="StoreLargeDecision"/>.</summary>
    public byte[]? Headers { get; }

    public EraseWithRecipients ToErase() => new(Id, [Recipient]) { IsAggregate = true };
}

/// <summary>
/// Asks which recipient names the catalog maps to an id. The list is empty unless the id belongs to an
/// aggregate. The answer is null before feature level 7.
/// </summary>
internal sealed record FindRecipients(ReadOnlyMemory<byte> Id) : JournalQuery<List<string>?>
{
    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>Why a message is not being delivered. The numbers are part of the format.</summary>
internal enum MessageObstacle
{
    None = 0,
    Failing = 1,
    ClassPaused = 2,
    AllPaused = 3,
    Parked = 4,
}

/// <summary>An erase has removed nothing, because this message is pending.</summary>
internal sealed record MessagePending(string Recipient, string Key, MessageObstacle Obstacle) : JournalRefusal
{
    public bool NeedsOperator => Obstacle > MessageObstacle.Failing;

    public static MessagePending Of(StoredReminder message, Pauses pauses) => new(
        message.Recipient, message.Key,
        message.Status is { IsParked: true } ? MessageObstacle.Parked
        : pauses.IsAll ? MessageObstacle.AllPaused
        : pauses.Covers(message.Queue) ? MessageObstacle.ClassPaused
        : message.Status is { IsFailing: true } ? MessageObstacle.Failing
        : MessageObstacle.None);
}

/// <summary>Deletes some keys of any id whose erase is unfinished.</summary>
/// <param name="PermittedId">Any id that the sender may write. It is only used for authorization.</param>
internal sealed record ContinueErasing(ReadOnlyMemory<byte> PermittedId) : JournalCommand
{
    public override ReadOnlyMemory<byte> Scope => PermittedId;
}

/// <summary>A step has deleted keys. All erases are finished once a step is <see cref="Done"/>.</summary>
/// <param name="HasRemovedId">Whether the step was the erase of an id that existed.</param>
/// <param name="Dropped">The number of messages to the id that it has dropped.</param>
internal sealed record EraseContinues(bool HasRemovedId, long Dropped = 0) : JournalReply
{
    /// <summary>The count of dropped messages is capped at this number.</summary>
    public const int DroppedMax = 1000;
}

/// <summary>
/// Waits for erases after an offset. Below feature level 7, it misses the erase of an id without events.
/// </summary>
internal sealed record PollErases(long After) : JournalQuery<EraseNews>;

/// <summary>The ids that may have been erased between the offset of a poll and the last one.</summary>
/// <param name="LastOffset">The journal's last offset.</param>
/// <param name="Fingerprints">One for each erase; null if the server does not remember them all.</param>
internal sealed record EraseNews(long LastOffset, IReadOnlyList<ushort>? Fingerprints)
{
    /// <summary>A hash too short to identify an id, so roles without access to the id may see it.</summary>
    public static ushort FingerprintOf(ReadOnlySpan<byte> id) =>
        BinaryPrimitives.ReadUInt16BigEndian(SHA256.HashData(id));
}
