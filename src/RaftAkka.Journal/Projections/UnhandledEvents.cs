using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// Finds the events that one command deletes before projections have handled them, and keeps them in the
/// <see cref="ProjectionFeed"/>. Below feature level 7, it only counts them, so that old log entries replay
/// as they did.
/// </summary>
internal sealed class UnhandledEvents : IDeletionObserver
{
    // Copying a record costs one key of the step's limit for each block of this size.
    private const int BytesPerKey = 1024;

    private readonly IStateWriter _state;
    private readonly ProjectionTable _table;
    private readonly Slices _slices;
    private readonly bool _keeps;
    private readonly KeyValuePair<byte[], ProjectionRecord>[] _projections;
    private readonly long[] _lowest;
    private readonly int[] _counts;

    /// <param name="state">The state, which still contains each event when this observer is called.</param>
    /// <param name="counters">The state's counters.</param>
    /// <param name="table">All projections.</param>
    /// <param name="slices">The slices that the events may be in.</param>
    /// <param name="excluded">See <see cref="HiddenErases.NamesOf"/>.</param>
    public UnhandledEvents(
        IStateWriter state, Counters counters, ProjectionTable table, Slices slices, byte[] excluded)
    {
        (_state, _table, _slices, _keeps) = (state, table, slices, counters.HasCatalog);
        _projections = Array.FindAll(table.ToArray(), pair => !new Unpacker(excluded).Contains(pair.Key));
        _lowest = Array.ConvertAll(_projections, pair => pair.Value.LowestOffset(slices));
        _counts = new int[_projections.Length];
    }

    /// <summary>The names of the projections that have missed an event.</summary>
    public IEnumerable<byte[]> Projections =>
        _projections.Where((_, at) => _counts[at] > 0).Select(pair => pair.Key);

    public int OnDeleting(ReadOnlySpan<byte> index)
    {
        var fields = new Unpacker(index);
        var (offset, keys) = (fields.Number(), 0);
        foreach (var (at, (name, record)) in _projections.Index())
        {
            if (offset <= _lowest[at] || (record.Tag is not [] && !fields.Contains(record.Tag))
                || _state.Find(new Keys(new byte[Keys.ShortBytes]).Offset(offset)) is not { } stored
                || !new PendingEvents(name, record, _slices).Selects(offset, stored))
                continue;

            if (_keeps)
            {
                _state.Put(Keys.At(Keys.KeptFor(name), offset), stored);
                keys += 1 + (stored.Length / BytesPerKey);
            }
            else _counts[at]++;
        }

        return keys;
    }

    /// <summary>Adds the counts to the projections. Call it once, after the deletes.</summary>
    public void Store()
    {
        foreach (var (at, (name, record)) in _projections.Index())
            if (_counts[at] > 0) _table.Put(name, record with { Deleted = record.Deleted + _counts[at] });
    }
}
