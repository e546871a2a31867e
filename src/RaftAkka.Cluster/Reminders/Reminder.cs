using System.Buffers.Binary;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// A pending reminder. It is delivered to its recipient until acknowledged, and is also returned by listings.
/// </summary>
public sealed class Reminder
{
    private readonly ReminderStore _store;
    private readonly Lazy<object> _message;

    internal Reminder(StoredReminder stored, ReminderStore store) =>
        (Stored, _store, _message) = (stored, store, new(() => store.ReadMessage(stored)));

    /// <summary>
    /// For deduplication: the same in each attempt, but new for each repetition and each replacement. The id
    /// of an aggregate's message is derived from its cause, as <c>HandlerContext.IdempotencyKey</c> is.
    /// </summary>
    public Guid Id
    {
        get
        {
            Span<byte> bytes = stackalloc byte[16];
            BinaryPrimitives.WriteUInt128BigEndian(
                bytes, Stored.Identity ?? new UInt128((ulong)Stored.Token, (ulong)Stored.Due));
            return new Guid(bytes, bigEndian: true);
        }
    }

    /// <summary>Who gets it.</summary>
    public Recipient Recipient => Recipient.Parse(Stored.Recipient);

    /// <summary>Its name among the reminders of that recipient.</summary>
    public string Key => Stored.Key;

    /// <summary>The time at which it is due, in UTC.</summary>
    public DateTimeOffset Due => new(Stored.Due, TimeSpan.Zero);

    /// <summary>The time between its repetitions; null if it comes once.</summary>
    public TimeSpan? Interval => Stored.Interval == 0 ? null : new TimeSpan(Stored.Interval);

    /// <summary>The number of attempts to deliver it: 0 before it is due, and 1 in the first.</summary>
    public int Attempts => Stored.Attempts;

    /// <summary>The message that was scheduled.</summary>
    /// <exception cref="System.Runtime.Serialization.SerializationException">
    /// This node cannot deserialize it. That happens only in a listing, because such a reminder is not
    /// delivered.
    /// </exception>
    public object Message => _message.Value;

    internal StoredReminder Stored { get; }

    /// <summary>
    /// Completes the reminder, or lets it wait for its next repetition. It returns at once, and does not
    /// affect a reminder that has replaced this one. If the acknowledgement is lost, the reminder is
    /// redelivered.
    /// </summary>
    public void Acknowledge() => _store.Acknowledge(this);

    /// <inheritdoc/>
    public override string ToString() => $"{ReminderText.Of(Stored)}, due at {Due:O}";
}
