using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Queries;

/// <summary>Why a message is still in the journal.</summary>
public enum MessageState
{
    /// <summary>It is on its way, or waits behind an earlier message of its sender.</summary>
    Pending,

    /// <summary>It waits for its turn under its type's pacing limit.</summary>
    Paced,

    /// <summary>It has failed, and is retried after a back-off.</summary>
    Failing,

    /// <summary>It is not delivered until an operator retries it.</summary>
    Parked,
}

/// <summary>Selects messages. A property that is null matches all messages.</summary>
public sealed record MessageFilter
{
    /// <summary>The name of the recipient's class: an aggregate's region, a shard type or an actor.</summary>
    public string? Class { get; init; }

    /// <summary>The recipient, such as <c>order/42</c>.</summary>
    public string? Recipient { get; init; }

    /// <summary>The state.</summary>
    public MessageState? State { get; init; }
}

/// <summary>A pending message or reminder, as the journal has it.</summary>
public sealed record MessageInfo
{
    internal MessageInfo(StoredReminder stored)
    {
        var fields = new Unpacker(MessageHeaders.Split(stored.Message, out _));
        Type = StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest).Name;
        (Stored, Payload) = (stored, fields.RestOf(stored.Message));
    }

    /// <summary>The class and the id, such as <c>order/42</c>, or the name of an actor.</summary>
    public string Recipient => Stored.Recipient;

    /// <summary>
    /// Identifies the message among those of its recipient. For a reminder, this is the reminder's name.
    /// </summary>
    public string Key => Stored.Key;

    /// <summary>The persistence id that has sent or scheduled it; null if there is none.</summary>
    public string? Sender => Stored.Sender;

    /// <summary>The stored name of its type; empty if its serializer stores none.</summary>
    public string Type { get; }

    /// <summary>The serialized message.</summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>Why it is still in the journal.</summary>
    public MessageState State => Status switch
    {
        { IsParked: true } => MessageState.Parked,
        { IsFailing: true } => MessageState.Failing,
        { Step: LaneStep.Waiting } => MessageState.Paced,
        _ => MessageState.Pending,
    };

    /// <summary>When a message was sent, or when a reminder is due.</summary>
    public DateTimeOffset Due => Utc(Stored.Due);

    /// <summary>When it is delivered again; null while it is parked, or waits for its turn.</summary>
    public DateTimeOffset? NextAttempt => Stored.Next == StoredReminder.TicksMax ? null : Utc(Stored.Next);

    /// <summary>How often its handler has failed, since it was sent or last retried.</summary>
    public int Failures => Status.Failures;

    /// <summary>
    /// The last failure's error, or why the journal parked the message; null if there is neither.
    /// </summary>
    public string? LastError => Status.Error is "" ? null : Status.Error;

    /// <summary>The time of <see cref="LastError"/>.</summary>
    public DateTimeOffset? LastErrorTime => Status.Error is "" ? null : Utc(Status.ErrorTime);

    internal StoredReminder Stored { get; }

    private MessageStatus Status => Stored.Status ?? MessageStatus.None;

    private static DateTimeOffset Utc(long ticks) => new(ticks, TimeSpan.Zero);
}

/// <summary>What is paused, parked or failing in a journal.</summary>
/// <param name="IsAllPaused">Whether all deliveries and projections are paused.</param>
/// <param name="Classes">Each class that gets messages or reminders, in the order of their names.</param>
public sealed record DeliveryStatus(bool IsAllPaused, IReadOnlyList<ClassDelivery> Classes);

/// <summary>The messages to one class of recipients.</summary>
/// <param name="Class">Its name.</param>
/// <param name="IsPaused">Whether this class itself is paused, regardless of a pause of all classes.</param>
/// <param name="Failing">The number of its messages with an error that are not parked.</param>
/// <param name="Parked">The number of parked ones.</param>
/// <param name="Paced">The number of its messages that wait for their turn under a pacing limit.</param>
public sealed record ClassDelivery(string Class, bool IsPaused, long Failing, long Parked, long Paced);
