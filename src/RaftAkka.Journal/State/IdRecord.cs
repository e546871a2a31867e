using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>
/// What the state stores about a persistence id. Writing events does not update it, which saves a put.
/// </summary>
/// <param name="Number">The id's position among all ids. Keys contain this number instead of the id.</param>
/// <param name="DeletedTo">The sequence number up to which its events are deleted.</param>
/// <param name="HighestMin">A lower bound of its highest sequence number, which outlasts the events.</param>
internal readonly record struct IdRecord(long Number, long DeletedTo, long HighestMin)
{
    public static IdRecord? Find(IStateReader state, ReadOnlySpan<byte> id) =>
        state.Find(new Keys(stackalloc byte[1 + id.Length]).Id(id)) is { } stored ? Decode(stored) : null;

    public static IdRecord Decode(ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        return new IdRecord(fields.Number(), fields.Number(), fields.Number());
    }

    public void Write(IStateWriter state, ReadOnlySpan<byte> id)
    {
        using var fields = new Packer();
        fields.Number(Number).Number(DeletedTo).Number(HighestMin);
        state.Put(new Keys(stackalloc byte[1 + id.Length]).Id(id), fields.Written);
    }

    /// <summary>The id's highest sequence number, or the highest one up to a bound.</summary>
    public long ReadHighest(IStateReader state, long to = long.MaxValue)
    {
        var least = HighestMin <= to ? HighestMin : DeletedTo;
        if (least >= to) return to;

        using var last = ScanEvents(state, least, to, descending: true);
        return last.MoveNext() ? Keys.Position(last.Key) : least;
    }

    /// <summary>
    /// Scans the index of the id's events, starting after the deleted ones, which the storage engine skips
    /// slowly.
    /// </summary>
    public IStateCursor ScanEvents(IStateReader state, long after, long to, bool descending = false) =>
        state.Scan(
            new Keys(stackalloc byte[Keys.ShortBytes])
                .Sequence(Number, Keys.After(Math.Max(after, DeletedTo))),
            new Keys(stackalloc byte[Keys.ShortBytes]).Sequence(Number, Keys.After(to)),
            descending);

    public IStateCursor ScanSnapshots(IStateReader state, long from, long to, bool descending) => state.Scan(
        new Keys(stackalloc byte[Keys.ShortBytes]).Snapshot(Number, from),
        new Keys(stackalloc byte[Keys.ShortBytes]).Snapshot(Number, Keys.After(to)),
        descending);
}
