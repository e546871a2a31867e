using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>A change in the history that a watch returns.</summary>
/// <param name="Position">The change's position.</param>
/// <param name="Next">The position of the key's next change after a put; 0 if this is the last one.</param>
internal readonly record struct FoundChange(long Position, long Next);

/// <summary>Changes for a watch, oldest first.</summary>
/// <param name="Changes">The changes.</param>
/// <param name="Through">There are no others up to this revision.</param>
/// <param name="Skipped">The items of the first revision that precede the changes.</param>
internal readonly record struct FoundChanges(IReadOnlyList<FoundChange> Changes, long Through, int Skipped = 0);

/// <summary>Reads the changes that a watch has not returned yet.</summary>
internal static class ChangeReader
{
    // A watch with few changes in a long history gets several answers, so that other clients need not wait.
    public const int ReadMax = 10_000;

    private const long Unlinked = -1;

    /// <summary>Reads the changes after a watch's cursor, which the history must have.</summary>
    public static FoundChanges Read(KeyValueState state, WatchQuery query, WatchCursor cursor, int readMax)
    {
        var (history, found) = (state.History, new List<FoundChange>());
        var (through, revision, read, skipped) = (cursor.After, cursor.After, 0, 0);
        if (cursor.After >= state.Revision) return new FoundChanges(found, through);

        // The last change of a single key says at once whether there is any.
        if (query.Keys.IsKey && state.LastRevisionOf(query.Keys.First.Span) <= cursor.After) return new FoundChanges(found, state.Revision);

        foreach (var position in history.PositionsAfter(cursor.After))
        {
            var change = history[position];
            if (change.Revision != revision)
            {
                (through, revision) = (change.Revision - 1, change.Revision);
                if (read >= readMax || found.Count >= KeyValueLimits.PageEntriesMax) return Linked(state, found, through, skipped);
            }

            read++;
            if (!Returns(query, change)) continue;

            // Only a part of a large revision fits into an answer.
            var items = query.WithPrevious && change.ExistedBefore ? 2 : 1;
            if (found.Count == 0 && revision == cursor.After + 1 && skipped + items <= cursor.Skipped) skipped += items;
            else found.Add(new FoundChange(position, change.Deletes ? 0 : Unlinked));
            if (found.Count > KeyValueLimits.PageEntriesMax) return Linked(state, found, through, skipped);
        }

        return Linked(state, found, state.Revision, skipped);
    }

    private static bool Returns(WatchQuery query, in PastChange change) =>
        (query.Only is not { } kind || change.Deletes == (kind == ChangeKind.Delete))
        && query.Keys.Contains(change.Key);

    // The history has the state before each change. So the value that a change has set is that before the key's next change. Changes
    // only lead to earlier ones: this follows them back from the last one, once for each key.
    private static FoundChanges Linked(KeyValueState state, List<FoundChange> found, long through, int skipped)
    {
        var places = new Dictionary<long, int>(found.Count);
        for (var i = 0; i < found.Count; i++) places.Add(found[i].Position, i);

        for (var i = found.Count - 1; i >= 0; i--)
        {
            if (found[i].Next != Unlinked) continue;

            var next = 0L;
            for (var position = state.LastChangeOf(state.History[found[i].Position].Key); position >= found[0].Position;
                position = state.History[position].Previous)
            {
                if (places.TryGetValue(position, out var at)) found[at] = new FoundChange(position, next);
                next = position;
            }
        }

        return new FoundChanges(found, through, skipped);
    }
}
