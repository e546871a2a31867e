using RaftAkka.Memory;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>A persistence id that commands have used lately.</summary>
internal sealed class KnownId(IdRecord record, long highest)
{
    public IdRecord Record { get; set; } = record;

    public long Highest { get; set; } = highest;

    /// <summary>The <c>Gap.Resumed</c> for which <c>Losses</c> has recorded its surviving number.</summary>
    public long KeptAt { get; set; }

    /// <summary>Caches <see cref="EraseMarks.OffsetOf"/>.</summary>
    public long? ErasedAt { get; set; }

    /// <summary>Caches what is stored about its aggregate's writes.</summary>
    public AggregateHead? Head { get; set; }

    /// <summary>Caches the number of a snapshot ahead of the events, for
    /// <see cref="IdTable.LastUsed"/>.</summary>
    public long? SnapshotAhead { get; set; }

    /// <summary>The id has no snapshot below this number, so scans can skip deleted keys, which are
    /// slow.</summary>
    public long SnapshotsFrom { get; set; }
}

/// <summary>The persistence ids, with a cache, so that a write to an active id needs no read.</summary>
internal sealed class IdTable(
    IStateWriter state, Counters counters, int generationBytes = JournalMemory.IdGenerationBytes)
{
    private const int EntryBytes = 112;

    // A two-generation cache: an id that is not used for a whole generation is evicted.
    private Dictionary<byte[], KnownId>.AlternateLookup<ReadOnlySpan<byte>> _young =
        NameComparer.NewTable<KnownId>();
    private Dictionary<byte[], KnownId>.AlternateLookup<ReadOnlySpan<byte>> _old =
        NameComparer.NewTable<KnownId>();
    private int _youngBytes;

    public bool IsCached(ReadOnlySpan<byte> id) => _young.ContainsKey(id) || _old.ContainsKey(id);

    public KnownId? Find(ReadOnlySpan<byte> id)
    {
        if (_young.TryGetValue(id, out var known)) return known;
        if (_old.TryGetValue(id, out known)) return Remember(id, known);

        return IdRecord.Find(state, id) is { } record
            ? Remember(id, new KnownId(record, record.ReadHighest(state)))
            : null;
    }

    public KnownId FindOrAdd(ReadOnlySpan<byte> id)
    {
        if (Find(id) is { } known) return known;

        var record = new IdRecord(++counters.LastId, 0, 0);
        record.Write(state, id);
        state.Put(new Keys(stackalloc byte[Keys.ShortBytes]).Number(record.Number), id);
        return Remember(id, new KnownId(record, 0) { SnapshotAhead = 0, Head = default(AggregateHead) });
    }

    /// <summary>
    /// Whether an id has neither an event nor a snapshot at or above a sequence number. A snapshot can be
    /// ahead of the events after a rejected event.
    /// </summary>
    public bool Lacks(ReadOnlySpan<byte> name, long sequenceNr)
    {
        var id = Find(name);
        if (id is null || sequenceNr <= id.Highest) return id is null && sequenceNr > 0;

        using var snapshots = id.Record.ScanSnapshots(state, sequenceNr, long.MaxValue, descending: false);
        return !snapshots.MoveNext();
    }

    /// <summary>
    /// The sequence number that an id's next event must exceed. A rejected event uses up its number, so a
    /// snapshot can be ahead of the events, and would hide new events up to its own number. Below feature
    /// level 2, snapshots are ignored.
    /// </summary>
    public long LastUsed(KnownId id)
    {
        if (!counters.HasStrictRules || id.Highest == long.MaxValue) return id.Highest;

        if (id.SnapshotAhead is null)
        {
            using var newest =
                id.Record.ScanSnapshots(state, id.Highest + 1, long.MaxValue, descending: true);
            id.SnapshotAhead = newest.MoveNext() ? Keys.Position(newest.Key) : 0;
        }

        return Math.Max(id.Highest, id.SnapshotAhead.Value);
    }

    /// <summary>Removes an id's record, but not the keys that are stored under its number.</summary>
    public KnownId? Remove(ReadOnlySpan<byte> id)
    {
        if (Find(id) is not { } known) return null;

        _young.Remove(id);
        _old.Remove(id);
        state.Delete(new Keys(stackalloc byte[1 + id.Length]).Id(id));
        state.Delete(new Keys(stackalloc byte[Keys.ShortBytes]).Number(known.Record.Number));
        return known;
    }

    /// <summary>
    /// Clears the cached erase offsets. Call it when erase marks are stored without an erase, as by an
    /// import.
    /// </summary>
    public void ForgetErases()
    {
        foreach (var known in _young.Dictionary.Values.Concat(_old.Dictionary.Values)) known.ErasedAt = null;
    }

    private KnownId Remember(ReadOnlySpan<byte> id, KnownId known)
    {
        if (_youngBytes > generationBytes)
        {
            (_young, _old, _youngBytes) = (_old, _young, 0);
            _young.Dictionary.Clear();
        }

        _youngBytes += id.Length + EntryBytes;
        return _young[id] = known;
    }
}
