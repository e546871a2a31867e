namespace RaftAkka.KeyValue.Data;

/// <summary>What a range query sorts by. Ties are sorted by key.</summary>
public enum RangeSort
{
    /// <summary>The bytes of the keys.</summary>
    Key,

    /// <summary>The number of puts since the key was created.</summary>
    Version,

    /// <summary>The revision that created the key.</summary>
    CreateRevision,

    /// <summary>The revision that last changed the key.</summary>
    ModRevision,

    /// <summary>The bytes of the values.</summary>
    Value,
}

/// <summary>
/// A query for the keys of a range. Limit, sizes and filters apply in this order: filters, order, <see cref="Limit"/>, and then
/// the maximum size of an answer (<see cref="KeyValueLimits.PageBytesMax"/>).
/// </summary>
/// <param name="Keys">The range, or a single key.</param>
public sealed record RangeQuery(KeyRange Keys)
{
    /// <summary>
    /// The revision to read. It must still be in the history, and is not available in transactions. Default: 0, the current one.
    /// </summary>
    public long Revision { get; init; }

    /// <summary>
    /// The maximum number of entries, from 1 to <see cref="KeyValueLimits.PageEntriesMax"/>. Default: that maximum.
    /// </summary>
    public int Limit { get; init; } = KeyValueLimits.PageEntriesMax;

    /// <summary>
    /// What the entries are sorted by. Every order except by keys reads the whole range. Default: the keys.
    /// </summary>
    public RangeSort SortBy { get; init; }

    /// <summary>Whether the order is descending. Default: no.</summary>
    public bool Descending { get; init; }

    /// <summary>Whether to leave out the values. They are then empty. Default: no.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>
    /// Whether to return only the number of keys. That is fast without filters. With a filter, the client
    /// reads the keys that pass it, and counts those. Default: no.
    /// </summary>
    public bool CountOnly { get; init; }

    /// <summary>Only keys that this revision or a later one created. Default: 0, all.</summary>
    public long MinCreateRevision { get; init; }

    /// <summary>Only keys that this revision or an earlier one created. Default: all.</summary>
    public long MaxCreateRevision { get; init; } = long.MaxValue;

    /// <summary>Only keys whose last change was at this revision or later. Default: 0, all.</summary>
    public long MinModRevision { get; init; }

    /// <summary>Only keys whose last change was at this revision or earlier. Default: all.</summary>
    public long MaxModRevision { get; init; } = long.MaxValue;

    /// <summary>Whether the store reads the range from its end.</summary>
    internal bool ReadsBackwards => SortBy == RangeSort.Key && Descending;

    /// <summary>Whether the whole range must be read before the answer's first entries are known.</summary>
    internal bool ReadsAll => SortBy != RangeSort.Key || HasFilters;

    internal bool HasFilters => MinCreateRevision > 0 || MinModRevision > 0
        || MaxCreateRevision < long.MaxValue || MaxModRevision < long.MaxValue;

    internal bool Accepts(KeyVersion version) =>
        version.CreateRevision >= MinCreateRevision && version.CreateRevision <= MaxCreateRevision
        && version.ModRevision >= MinModRevision && version.ModRevision <= MaxModRevision;
}
