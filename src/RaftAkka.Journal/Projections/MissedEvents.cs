using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>Counts the events that one command deletes before projections have handled them.</summary>
internal sealed class MissedEvents : IDeletionObserver
{
    private readonly IStateReader _state;
    private readonly ProjectionTable _table;
    private readonly Slices _slices;
    private readonly KeyValuePair<byte[], ProjectionRecord>[] _projections;
    private readonly long[] _lowest;
    private readonly int[] _counts;

    /// <param name="state">The state, which still has each event when it is counted.</param>
    /// <param name="table">All projections.</param>
    /// <param name="slices">The slices that the events may be in.</param>
    public MissedEvents(IStateReader state, ProjectionTable table, Slices slices)
    {
        _state = state;
        _table = table;
        _slices = slices;
        _projections = table.ToArray();
        _lowest = Array.ConvertAll(_projections, pair => pair.Value.LowestOffset(slices));
        _counts = new int[_projections.Length];
    }

    /// <summary>The names of the projections that have missed an event.</summary>
    public IEnumerable<byte[]> Projections =>
        _projections.Where((_, at) => _counts[at] > 0).Select(pair => pair.Key);

    public void OnDeleting(ReadOnlySpan<byte> index)
    {
        var fields = new Unpacker(index);
        var offset = fields.Number();
        foreach (var (at, (name, record)) in _projections.Index())
            if (offset > _lowest[at] && (record.Tag is [] || fields.Contains(record.Tag))
                && _state.Find(new Keys(new byte[Keys.ShortBytes]).Offset(offset)) is { } stored
                && new PendingEvents(name, record, _slices).Selects(offset, stored))
                _counts[at]++;
    }

    /// <summary>Adds the counts to the projections. Call it once, after the deletes.</summary>
    public void Store()
    {
        foreach (var (at, (name, record)) in _projections.Index())
            if (_counts[at] > 0) _table.Put(name, record with { Deleted = record.Deleted + _counts[at] });
    }
}
