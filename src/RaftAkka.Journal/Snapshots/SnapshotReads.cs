using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Snapshots;

/// <summary>Answers the queries for snapshots from a view of the state.</summary>
internal static class SnapshotReads
{
    /// <param name="query">The query.</param>
    /// <param name="view">The state.</param>
    /// <param name="lastOffset">Its last offset.</param>
    /// <param name="items">The buffer for the events of the answer.</param>
    public static FoundSnapshot Find(FindSnapshot query, IStateReader view, long lastOffset, Packer items) =>
        Find(query, IdRecord.Find(view, query.Id.Span), view, lastOffset, items);

    /// <summary>An overload for an id whose record has already been read.</summary>
    public static FoundSnapshot Find(
        FindSnapshot query, IdRecord? id, IStateReader view, long lastOffset, Packer items)
    {
        var found = id is { } stored ? Newest(query.Range, view, stored) : FoundSnapshot.None;
        if (query.Extras == SnapshotExtras.None) return found;

        // Omit the events for a chunked snapshot, because the client must read the chunks first. Also omit
        // them during an import, when reads of events are rejected.
        var header = found.Header ?? default;
        var addsEvents = query.Extras == SnapshotExtras.LastOffsetAndEvents
            && header.Chunks == 0 && !ImportLock.IsHeldIn(view);
        var events = addsEvents
            ? EventReads.PageOf(id, header.SequenceNr, long.MaxValue, view, lastOffset, items)
            : null;
        return found with
        {
            LastOffset = lastOffset,
            Events = events?.Items.Length <= Page.KeptBytesMax ? events : null,
        };
    }

    // Checks that the upload belongs to the id's snapshot, or a client could read any id's chunks.
    public static byte[] Chunk(ReadChunk query, IStateReader view)
    {
        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        return IdRecord.Find(view, query.Id.Span) is { } id
            && view.Find(keys.Snapshot(id.Number, query.SequenceNr)) is { } record
            && SnapshotHeader.Read(record, out _).Upload == query.Upload
                ? view.Find(keys.Chunk(query.Upload, query.Index)) ?? []
                : [];
    }

    private static FoundSnapshot Newest(SnapshotRange range, IStateReader view, IdRecord id)
    {
        if (range.From > range.To) return FoundSnapshot.None;

        using var snapshots = id.ScanSnapshots(view, range.From, range.To, descending: true);
        while (snapshots.MoveNext())
            if (range.HasTime(SnapshotHeader.Read(snapshots.Value, out _).Ticks))
                return FoundSnapshot.Of(snapshots.Value.ToArray());

        return FoundSnapshot.None;
    }
}
