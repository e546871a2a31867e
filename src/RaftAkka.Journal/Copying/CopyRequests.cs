using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Copying;

/// <summary>Stores events at their original offsets, and locks applications out of the journal.</summary>
/// <param name="After">The last offset that the journal must have.</param>
/// <param name="LastOffset">The journal's last offset after this command.</param>
/// <param name="Items">The <see cref="ImportItem"/>s.</param>
/// <param name="Gap">A gap that follows the items.</param>
internal sealed record ImportEvents(
    long After, long LastOffset, ReadOnlyMemory<byte> Items = default, Gap? Gap = null) : JournalCommand
{
    /// <summary>The ids of the events' commands by offset, as the items of a <see cref="Page"/>.</summary>
    public ReadOnlyMemory<byte>? CommandIds { get; init; }
}

/// <summary>Stores reminders as they are.</summary>
/// <param name="Edits"><see cref="ReminderEdit"/>s with <see cref="ReminderAction.Import"/>.</param>
internal sealed record ImportReminders(ReadOnlyMemory<byte> Edits) : JournalCommand;

/// <summary>Stores the pairs that <see cref="ExportProjections"/> has read.</summary>
internal sealed record ImportProjections(PairPage Pairs) : JournalCommand
{
    /// <summary>Whether the pairs may contain data that needs feature level 7.</summary>
    public bool NeedsCatalog { get; init; }
}

/// <summary>Opens the journal to applications again, if it has this last offset.</summary>
internal sealed record EndImport(long LastOffset) : JournalCommand;

/// <summary>Reads a page even while an import is unfinished.</summary>
internal sealed record ReadImported(ReadPage Read) : JournalQuery<Page>
{
    public override ReadOnlyMemory<byte> Scope => Read.Scope;
}

/// <summary>Reads a page of the keys and values of all projections, after a key.</summary>
internal sealed record ExportProjections(ReadOnlyMemory<byte> After) : JournalQuery<PairPage>;

/// <summary>Reads a page of command ids after an offset. The last page is empty.</summary>
internal sealed record ExportCommandIds(long After) : JournalQuery<Page>;

/// <summary>
/// The journal does not end at this offset, or already has the next event's sequence number or command id.
/// </summary>
internal sealed record ImportConflict(long After) : JournalRefusal;

/// <summary>No import is in progress, or the records refer to offsets beyond the imported events.</summary>
internal sealed record NotImporting : JournalRefusal;

/// <summary>An event of an import with its offset, or the highest sequence number of an id.</summary>
internal readonly ref struct ImportItem
{
    /// <summary>Null if the item is not an event, and only raises its id's highest sequence number.</summary>
    public long? Offset { get; private init; }

    public ReadOnlySpan<byte> Id { get; private init; }

    public EventFields Event { get; private init; }

    public static ImportItem Read(scoped ref Unpacker fields) => new()
    {
        Offset = fields.Number() is > 0 and var offset ? offset : null,
        Id = fields.Bytes(JournalLimits.IdBytesMax),
        Event = EventFields.Read(ref fields),
    };

    /// <summary>Writes what precedes the item's <see cref="EventFields"/>.</summary>
    public static Packer WriteStart(Packer to, long? offset, ReadOnlySpan<byte> id) =>
        to.Number(offset ?? 0).Bytes(id);
}
