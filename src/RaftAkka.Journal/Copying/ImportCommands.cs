using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>Applies the commands of an import.</summary>
internal sealed class ImportCommands(
    IStateWriter state, Counters counters, ImportLock closed, IdTable ids, CommandIdTable commandIds,
    EventCommands events, Polls polls, ProjectionTable projections, CatalogTable catalog)
{
    public JournalReply Import(ImportEvents import)
    {
        if (counters.LastOffset != import.After) return new ImportConflict(import.After);

        closed.Take();

        // Reset the live queries' in-memory tail, which must have no holes in its offsets. The queries then
        // continue from the state.
        polls.OnOpened(counters);
        var idsByOffset = Page.ReadItems(import.CommandIds ?? default).ToDictionary();
        for (var items = new Unpacker(import.Items.Span); items.HasMore;)
        {
            var item = ImportItem.Read(ref items);
            if (item.Offset is not { } offset) RaiseHighest(item.Id, item.Event.SequenceNr);
            else if (!TryStore(item.Id, item.Event, offset, idsByOffset.GetValueOrDefault(offset).Span))
                return new ImportConflict(offset - 1);
        }

        if (import.Gap is { } gap) counters.AddGap(gap);
        counters.LastOffset = import.LastOffset;
        return Done.Instance;
    }

    /// <summary>An import keeps the offsets, so the state of projections stays valid as it is.</summary>
    public JournalReply Import(ImportProjections import)
    {
        // Reject a projection whose offset is beyond the journal's end: it would skip later events.
        var pairs = import.Pairs.ReadPairs();
        if (!closed.IsHeld || pairs.Exists(pair => pair.Key.StartsWith(Keys.Projection([]))
            && ProjectionRecord.Decode(pair.Value).Offsets.Max() > counters.LastOffset))
            return new NotImporting();
        if (pairs.Exists(one => ProjectionFeed.Owns(one.Key) && Keys.Position(one.Key) > counters.LastOffset))
            return new NotImporting();

        foreach (var (key, value) in pairs) state.Put(key, value);
        counters.RaiseLevel(1);
        projections.Load();
        return Done.Instance;
    }

    public JournalReply End(EndImport end)
    {
        if (counters.LastOffset != end.LastOffset) return new ImportConflict(end.LastOffset);

        closed.Release();
        catalog.OnImported();
        return Done.Instance;
    }

    private void RaiseHighest(ReadOnlySpan<byte> name, long sequenceNr)
    {
        var id = ids.FindOrAdd(name);
        if (id.Highest == 0) SetDeletedTo(name, id, sequenceNr);
        events.Advance(name, sequenceNr);
    }

    // The command's id is empty if the event has none.
    private bool TryStore(
        ReadOnlySpan<byte> name, EventFields next, long offset, ReadOnlySpan<byte> commandId)
    {
        // The source journal may have committed an id's events out of sequence number order.
        var id = ids.FindOrAdd(name);
        var index = new Keys(stackalloc byte[Keys.ShortBytes]).Sequence(id.Record.Number, next.SequenceNr);
        if (next.SequenceNr <= id.Highest
            && (next.SequenceNr <= id.Record.HighestMin || state.Find(index) is not null))
            return false;
        if (!commandId.IsEmpty && commandIds.Contains(id.Record.Number, commandId)) return false;

        if (id.Highest == 0 || next.SequenceNr <= id.Record.DeletedTo)
            SetDeletedTo(name, id, next.SequenceNr - 1);
        events.Store(name, id, next, offset);
        if (!commandId.IsEmpty) commandIds.Add(id.Record.Number, commandId, offset);
        return true;
    }

    // The sequence numbers below an id's lowest event count as deleted. An actor that recovers without its
    // snapshot checks DeletedTo.
    private void SetDeletedTo(ReadOnlySpan<byte> name, KnownId id, long sequenceNr) =>
        (id.Record = id.Record with { DeletedTo = sequenceNr }).Write(state, name);
}
