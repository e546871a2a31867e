namespace RaftAkka.KeyValue.Storage;

// Finds the changes of certain revisions.
internal sealed partial class History
{
    private long _latestRevision;
    private long _latest;

    /// <summary>The size of the changes of the latest revision, in bytes.</summary>
    public long LatestBytes { get; private set; }

    /// <summary>The positions of the changes of the latest revision in the history, in their order.</summary>
    public IEnumerable<long> LatestPositions => PositionsFrom(_latest);

    /// <summary>The positions of all changes after a revision, oldest first. The history must not change meanwhile.</summary>
    public IEnumerable<long> PositionsAfter(long revision) =>
        PositionsFrom(SearchStart(revision)).SkipWhile(position => RevisionAt(position) <= revision);

    private long SearchStart(long revision)
    {
        // The last segment that begins at or before the revision may also have the next one.
        var (low, high) = (0, _segments.Count);
        while (high - low > 1)
        {
            var middle = (low + high) >>> 1;
            if (_segments[middle].HeadAt(0).Revision <= revision) low = middle;
            else high = middle;
        }

        return low == 0 ? First : (_firstSegment + low) << OffsetBits;
    }

    private IEnumerable<long> PositionsFrom(long position)
    {
        if (!Has(position)) position = First;
        var offset = OffsetOf(position);
        for (var i = (int)((position >> OffsetBits) - _firstSegment); i < _segments.Count; i++, offset = 0)
            for (; offset < _segments[i].Used; offset += SizeOf(_segments[i].HeadAt(offset)))
                yield return ((_firstSegment + i) << OffsetBits) + offset;
    }

    private void OnAdded(long revision, long position, int bytes)
    {
        if (revision != _latestRevision) (_latestRevision, _latest, LatestBytes) = (revision, position, 0);
        LatestBytes += bytes;
    }
}
