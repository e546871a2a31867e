using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Events;

/// <summary>Stores the events of one id atomically.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Known">
/// The highest stored sequence number that the writer knows. The write fails if the id has a higher one.
/// </param>
/// <param name="Events">One or more <see cref="EventFields"/>, numbered upwards after <c>Known</c>.</param>
internal record WriteEvents(ReadOnlyMemory<byte> Id, long Known, ReadOnlyMemory<byte> Events)
    : ActorCommand(Id)
{
    /// <summary>The writer's last acknowledged number. The write fails if the id has lost it.</summary>
    public long Required { get; init; }

    /// <summary>The id of the command that has caused the events. A second write with it fails.</summary>
    /// <remarks>Only the entities of releases 0.6.0 to 0.8.0 send one.</remarks>
    public ReadOnlyMemory<byte>? CommandId { get; init; }
}

/// <summary>Deletes the first events of an id, up to a sequence number.</summary>
internal sealed record DeleteEvents(ReadOnlyMemory<byte> Id, long To) : ActorCommand(Id);

/// <summary>Raises the highest sequence number of an id. The import of 0.2.0 sends it.</summary>
internal sealed record AdvanceId(ReadOnlyMemory<byte> Id, long To) : JournalCommand
{
    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>A query that continues from a position, which a restore or a recovery may have lost.</summary>
internal interface IPositionedQuery
{
    /// <summary>The gap that contains a position which the sender has seen; null if there is none.</summary>
    Gap? LostIn(Gaps gaps);
}

/// <summary>Reads a page of a source.</summary>
/// <param name="Source">What to read.</param>
/// <param name="Name">The id or the tag, if the source has one.</param>
/// <param name="After">The position before the page.</param>
/// <param name="To">The last position that the page may have.</param>
internal sealed record ReadPage(Source Source, ReadOnlyMemory<byte> Name, long After, long To)
    : JournalQuery<Page>, IPositionedQuery
{
    /// <summary>The journal's last offset when the reader began. See <see cref="ActorCommand"/>.</summary>
    public long? KnownOffset { get; init; }

    public override ReadOnlyMemory<byte> Scope => Source == Source.Id ? Name : default;

    public Gap? LostIn(Gaps gaps)
    {
        // A read by id is bounded by sequence numbers, to which the journal's gaps do not apply.
        var ofBounds = Source == Source.Id ? null : gaps.ThatTook(After, Source) ?? gaps.Around(To, Source);
        return ofBounds ?? gaps.ThatTook(KnownOffset ?? 0, Source.All);
    }
}

/// <summary>Waits for a source's events after an offset, or for the ids after a position.</summary>
internal sealed record PollPage(Source Source, ReadOnlyMemory<byte> Name, long After)
    : JournalQuery<Page>, IPositionedQuery
{
    public override ReadOnlyMemory<byte> Scope => Source == Source.Id ? Name : default;

    public Gap? LostIn(Gaps gaps) => gaps.ThatTook(After, Source);
}

/// <summary>Steps back over some events of a tag or of all events, beginning at an offset.</summary>
internal sealed record Rewind(Source Source, ReadOnlyMemory<byte> Tag, long From, long Count)
    : JournalQuery<Rewound>, IPositionedQuery
{
    public Gap? LostIn(Gaps gaps) => gaps.Around(From, Source);
}

/// <summary>Reads the journal's end and its gaps, with the last erase of an id.</summary>
internal sealed record ReadGaps(ReadOnlyMemory<byte> Id) : JournalQuery<Gaps>
{
    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>Reads what an actor needs to check that it is up to date, and looks up command ids.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="CommandIds">The command ids, each with a length prefix.</param>
internal sealed record ReadIdStatus(ReadOnlyMemory<byte> Id, ReadOnlyMemory<byte> CommandIds)
    : JournalQuery<IdStatus>
{
    public override ReadOnlyMemory<byte> Scope => Id;
}
