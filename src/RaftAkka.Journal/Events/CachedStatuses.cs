using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Events;

/// <summary>
/// Answers <see cref="ReadIdStatus"/> between two commands, from the cache that writes use. The answer equals
/// that of <see cref="EventReads.StatusOf"/>, which needs a view, another thread and a backward scan.
/// </summary>
internal sealed class CachedStatuses(IStateReader state, Counters counters, IdTable ids, ImportLock closed)
{
    // Each command id costs a lookup, as it does in a write. Many of them would delay the commands.
    private const int LookupsMax = 8;

    /// <summary>Whether the answer needs no scan, and only a few lookups.</summary>
    /// <exception cref="InvalidDataException">The command ids are malformed.</exception>
    public bool IsCheap(ReadIdStatus query)
    {
        var asked = new Unpacker(query.CommandIds.Span);
        for (var count = 0; count < LookupsMax && asked.HasMore; count++) asked.Bytes();
        return !asked.HasMore && ids.IsCached(query.Id.Span);
    }

    /// <summary>Also answers for an id that has left the cache since <see cref="IsCheap"/>.</summary>
    /// <exception cref="InvalidDataException">The query cannot be answered; the message says why.</exception>
    public IdStatus Read(ReadIdStatus query, Packer items)
    {
        if (closed.IsHeld) ImportLock.RequireOpen(state);
        if (ids.Find(query.Id.Span) is not { } id)
            return EventReads.StatusOf(query, state, counters.Gaps, items);

        id.ErasedAt ??= EraseMarks.OffsetOf(state, query.Id.Span);
        var stored = EventReads.StoredIdsOf(query, id.Record, state, items);
        return new IdStatus(id.Highest, stored, counters.Gaps with { ErasedAt = id.ErasedAt.Value });
    }
}
