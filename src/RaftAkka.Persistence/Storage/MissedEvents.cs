using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Counts the events that one command deletes before projections have handled them.</summary>
/// <param name="state">The state, which still has each event when it is counted.</param>
/// <param name="projections">All projections, by name.</param>
/// <param name="slices">The slices that the events may be in.</param>
internal sealed class MissedEvents(
    IStateReader state, KeyValuePair<byte[], ProjectionRecord>[] projections, Slices slices)
{
    private readonly long[] _lowest = Array.ConvertAll(projections, pair => pair.Value.LowestOffset(slices));
    private readonly int[] _counts = new int[projections.Length];

    /// <summary>The projections that have missed events, with their new counts.</summary>
    public IEnumerable<(byte[] Name, ProjectionRecord Record)> Changed =>
        projections.Zip(_counts).Where(pair => pair.Second > 0).Select(pair =>
            (pair.First.Key, pair.First.Value with { Deleted = pair.First.Value.Deleted + pair.Second }));

    /// <param name="index">The event's offset and tags, as its id's index has them.</param>
    public void OnDeleting(ReadOnlySpan<byte> index)
    {
        var fields = new Unpacker(index);
        var offset = fields.Number();
        foreach (var (at, (name, record)) in projections.Index())
            if (offset > _lowest[at] && (record.Tag is [] || fields.Contains(record.Tag))
                && state.Find(new Keys(new byte[Keys.ShortBytes]).Offset(offset)) is { } stored
                && new PendingEvents(name, record, slices).Selects(offset, stored))
                _counts[at]++;
    }
}
