using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Projections;

/// <summary>An effect that a worker stores atomically with its offset.</summary>
internal abstract record ProjectionEffect;

/// <summary>Appends an event to an id, with that id's next number.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Event">The <see cref="EventFields"/>, whose sequence number is ignored.</param>
internal sealed record EmitEvent(ReadOnlyMemory<byte> Id, ReadOnlyMemory<byte> Event) : ProjectionEffect
{
    /// <summary>The offset of the handled event. A worker of 0.8.0 sends 0.</summary>
    public long Offset { get; init; }
}

/// <summary>Adds an amount to the total with a key.</summary>
internal sealed record AddToTotal(ReadOnlyMemory<byte> Key, decimal Amount) : ProjectionEffect;

/// <summary>
/// Applies <see cref="ReminderEdit"/>s on behalf of the id whose event the worker has handled.
/// </summary>
internal sealed record EditReminders(ReadOnlyMemory<byte> Id, ReadOnlyMemory<byte> Edits) : ProjectionEffect
{
    /// <summary>
    /// The offset of that event. A worker of 0.8.0 sends 0, and then the offset of the whole command is used.
    /// </summary>
    public long Offset { get; init; }
}

/// <summary>Sends the messages of one event. It needs feature level 7.</summary>
/// <param name="Id">The event's persistence id.</param>
/// <param name="Offset">The event's offset.</param>
/// <param name="Fingerprint">A hash of the event, as the journal stores it.</param>
/// <param name="Edits">One <see cref="ReminderEdit"/> for each message. The journal sets its key.</param>
internal sealed record SendMessages(
    ReadOnlyMemory<byte> Id, long Offset, long Fingerprint, ReadOnlyMemory<byte> Edits) : ProjectionEffect;

/// <summary>Records that an event was skipped.</summary>
/// <param name="Id">The event's persistence id.</param>
/// <param name="SequenceNr">The event's sequence number.</param>
/// <param name="Details">The <see cref="SkipDetails"/>.</param>
internal sealed record RecordSkip(ReadOnlyMemory<byte> Id, long SequenceNr, ReadOnlyMemory<byte> Details)
    : ProjectionEffect;

/// <summary>
/// Records why the worker is retrying its next event. The text stays until the worker next stores its offset.
/// </summary>
internal sealed record RecordFailure(ReadOnlyMemory<byte> Text) : ProjectionEffect;

/// <summary>What the state stores about a skipped event, besides its id and sequence number.</summary>
/// <param name="Offset">The event's offset.</param>
/// <param name="Ticks">When it was skipped.</param>
/// <param name="Error">Why it was skipped.</param>
internal sealed record SkipDetails(long Offset, long Ticks, string Error)
{
    public static SkipDetails Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return new(fields.Number(), fields.Number(), fields.Text());
    }

    /// <summary>Returns 0 for invalid bytes, because servers have never validated them.</summary>
    public static long OffsetIn(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return new Unpacker(bytes).Number();
        }
        catch (InvalidDataException)
        {
            return 0;
        }
    }

    public byte[] Encode()
    {
        // The error may have half of a surrogate pair, which this encoding replaces.
        using var fields = new Packer();
        return fields.Number(Offset).Number(Ticks).Bytes(System.Text.Encoding.UTF8.GetBytes(Error)).ToArray();
    }
}
