using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

// Reads of the current and of earlier revisions.
internal sealed partial class KeyValueState
{
    // Counting by nodes visits all nodes before the range.
    private const int CountedSinglyMax = 1_000;

    /// <summary>The entries of a range, sorted by the bytes of their keys.</summary>
    /// <param name="range">The range.</param>
    /// <param name="revision">The revision, from <see cref="CompactedRevision"/> to <see cref="Revision"/>.</param>
    /// <param name="backwards">Whether the last key comes first.</param>
    public IEnumerable<StoredEntry> In(KeyRange range, long revision, bool backwards) =>
        revision >= Revision ? In(range, backwards) : EarlierIn(range, revision, backwards);

    /// <summary>The current entries of a range, with the changes of the current command.</summary>
    public IEnumerable<StoredEntry> In(KeyRange range, bool backwards = false) => In(_entries, range, backwards);

    /// <summary>The current entries from a key on, sorted by the bytes of their keys.</summary>
    public IEnumerable<StoredEntry> From(ReadOnlyMemory<byte> key) => _entries.From(key);

    /// <summary>The number of entries in a range at a revision that the store has.</summary>
    public long CountIn(KeyRange range, long revision)
    {
        if (range.IsKey) return In(range, revision, backwards: false).Count();

        var count = CountIn(range);
        if (revision >= Revision) return count;

        foreach (var position in _history.PositionsAfter(revision))
        {
            var change = _history[position];
            var isInRange = range.Contains(change.Key);
            var isFirstSince = !(_history.Has(change.Previous) && _history.RevisionAt(change.Previous) > revision);
            if (isInRange && isFirstSince) count += (change.ExistedBefore ? 1 : 0) - (Find(change.Key) is null ? 0 : 1);
        }

        return count;
    }

    /// <summary>The number of current entries in a range. In a large one, they are not read.</summary>
    public long CountIn(KeyRange range)
    {
        var few = In(range).Take(CountedSinglyMax).Count();
        if (few < CountedSinglyMax) return few;

        var end = range.End is { } key ? _entries.CountBefore(key.Span) : _entries.Count;
        return Math.Max(0, end - _entries.CountBefore(range.First.Span));
    }

    private static IEnumerable<StoredEntry> In(EntryTree tree, KeyRange range, bool backwards)
    {
        if (range.IsKey) return tree.Find(range.First.Span) is { } entry ? [entry] : [];

        return backwards
            ? tree.Before(range.End).TakeWhile(found => range.First.Span.SequenceCompareTo(found.Key) <= 0)
            : tree.From(range.First).TakeWhile(found => range.EndsAfter(found.Key));
    }

    // No key is in both trees.
    private IEnumerable<StoredEntry> EarlierIn(KeyRange range, long revision, bool backwards)
    {
        var direction = backwards ? -1 : 1;
        using var deleted = In(_deleted, range, backwards).GetEnumerator();
        var hasDeleted = deleted.MoveNext();
        foreach (var present in In(range, backwards))
        {
            for (; hasDeleted && direction * deleted.Current.Key.SequenceCompareTo(present.Key) < 0;
                hasDeleted = deleted.MoveNext())
                if (Earlier(deleted.Current, revision) is { } before) yield return before;
            if (Earlier(present, revision) is { } entry) yield return entry;
        }

        for (; hasDeleted; hasDeleted = deleted.MoveNext())
            if (Earlier(deleted.Current, revision) is { } before) yield return before;
    }

    // Follows the key's changes back to the first one after the revision, which has the state before it.
    private StoredEntry? Earlier(StoredEntry latest, long revision)
    {
        if (latest.Version.ModRevision <= revision) return latest.Version.Version > 0 ? latest : null;

        var change = _history[latest.LastChange];
        while (_history.Has(change.Previous) && _history.RevisionAt(change.Previous) > revision)
            change = _history[change.Previous];
        return change.ExistedBefore
            ? new StoredEntry(latest.Key, change.ValueBefore, change.VersionBefore)
            : null;
    }
}
