namespace RaftAkka.Persistence.Formats;

/// <summary>
/// An event as servers see it: its sequence number, its tags, and content that only clients read.
/// </summary>
internal readonly ref struct EventFields
{
    public long SequenceNr { get; private init; }

    /// <summary>The tags, each with a length prefix.</summary>
    public ReadOnlySpan<byte> Tags { get; private init; }

    public ReadOnlySpan<byte> Content { get; private init; }

    /// <summary>All bytes of the event.</summary>
    public ReadOnlySpan<byte> Whole { get; private init; }

    /// <summary>Whether this record is the erase notice of its id instead of an event.</summary>
    public bool IsNotice => SequenceNr == 0;

    public static void Write(
        Packer to, long sequenceNr, ReadOnlySpan<byte> tags, ReadOnlySpan<byte> content) =>
        to.Number(sequenceNr).Bytes(tags).Bytes(content);

    public static EventFields Read(scoped ref Unpacker fields)
    {
        var start = fields.Rest;
        return new EventFields
        {
            SequenceNr = fields.Number(),
            Tags = fields.Bytes(),
            Content = fields.Bytes(),
            Whole = start[..^fields.Rest.Length],
        };
    }

    /// <summary>Reads the first event of some bytes.</summary>
    public static EventFields Of(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return Read(ref fields);
    }

    /// <summary>Reads a record of the state or of a page: the persistence id, then the event.</summary>
    public static EventFields OfRecord(ReadOnlySpan<byte> record, out ReadOnlySpan<byte> id)
    {
        var fields = new Unpacker(record);
        id = fields.Bytes();
        return Read(ref fields);
    }

    public bool HasTag(ReadOnlySpan<byte> tag) => new Unpacker(Tags).Contains(tag);

    /// <exception cref="InvalidDataException">The tags are beyond the limits.</exception>
    public void CheckTags()
    {
        var count = 0;
        for (var tags = new Unpacker(Tags); tags.HasMore; count++) tags.Bytes(JournalLimits.TagBytesMax);
        if (count > JournalLimits.TagsMax)
            throw new InvalidDataException(
                $"an event has {count} tags; the limit is {JournalLimits.TagsMax}");
    }
}
