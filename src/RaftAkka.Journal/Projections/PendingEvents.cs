using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>Selects the events that a projection has yet to handle in some slices, for one request.</summary>
internal sealed class PendingEvents(ReadOnlySpan<byte> name, ProjectionRecord record, Slices slices)
{
    private readonly byte[] _writer = ProjectionRecord.WriterOf(name);

    /// <summary>Null if no event of an unfinished erase can occur here.</summary>
    public HiddenErases? Hidden { get; init; }

    /// <summary>The number of events that <c>Selects</c> has rejected.</summary>
    public int Passed { get; private set; }

    /// <summary>Reads the timestamp and the writer, which clients put at the start of the content.</summary>
    public static long TicksOf(EventFields stored, out ReadOnlySpan<byte> writer)
    {
        try
        {
            var fields = new Unpacker(stored.Content);
            var (_, ticks) = (fields.Number(), fields.Number());
            writer = fields.Bytes();
            return ticks;
        }
        catch (InvalidDataException)
        {
            writer = [];   // The worker reports the event as unreadable.
            return 0;
        }
    }

    public bool Selects(long offset, ReadOnlySpan<byte> stored)
    {
        var next = EventFields.OfRecord(stored, out var id);
        if (Slices.Of(id) is var slice && slices.Contains(slice) && offset > record.Offsets[slice])
        {
            // Skip the projection's own events: handling its own output could loop forever.
            TicksOf(next, out var writer);
            if (!writer.SequenceEqual(_writer) && Hidden?.Covers(next.SequenceNr, offset) != true)
                return true;
        }

        Passed++;
        return false;
    }
}
