using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Handling;

/// <summary>An event that a worker has read, and whose offset is not stored yet.</summary>
/// <param name="Offset">The event's offset.</param>
/// <param name="Record">The event as the journal stores it.</param>
internal readonly record struct PendingEvent(long Offset, ReadOnlyMemory<byte> Record)
{
    private const int ShownIdBytesMax = 400;

    /// <summary>
    /// Whether this release might skip the event, so that the projection must first check whether another
    /// release handles it.
    /// </summary>
    public bool IsDoubtful { get; init; }

    /// <summary>
    /// For a doubtful event, the classes that the releases handle; null below feature level 7.
    /// </summary>
    public ReaderLists? Lists { get; init; }

    public long SequenceNr => EventFields.OfRecord(Record.Span, out _).SequenceNr;

    /// <summary>Whether this is the erase notice of its id instead of an event.</summary>
    public bool IsNotice => EventFields.OfRecord(Record.Span, out _).IsNotice;

    /// <summary>A copy of the persistence id, in UTF-8.</summary>
    public byte[] ReadId()
    {
        EventFields.OfRecord(Record.Span, out var id);
        return id.ToArray();
    }

    /// <summary>Names the event in one short line, for the log and the status.</summary>
    public override string ToString() =>
        $"{(IsNotice ? "the erase" : $"event {SequenceNr}")} of "
        + $"\"{ProjectionText.Line(Encoding.UTF8.GetString(ReadId()), ShownIdBytesMax)}\" at offset {Offset}";
}

/// <summary>An event whose handler has succeeded, with what the worker has to store for it.</summary>
/// <param name="Event">The event.</param>
/// <param name="Effects">The encoded calls that the handler made on its context.</param>
/// <param name="Bytes">The approximate size of the effects in a command.</param>
/// <param name="ReminderEdits">The number of messages and changes of reminders in the effects.</param>
internal sealed record HandledEvent(
    PendingEvent Event, IReadOnlyList<ProjectionEffect> Effects, int Bytes, int ReminderEdits);
