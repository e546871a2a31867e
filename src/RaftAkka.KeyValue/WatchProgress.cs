using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>
/// The client's side of a watch: how far it has come, and the part of a revision that waits for the rest. It returns every revision
/// as a whole, once, and in order, whatever server each answer comes from.
/// </summary>
internal sealed class WatchProgress(WatchQuery query)
{
    private readonly List<KeyValueChange> _held = [];

    /// <summary>The changes that the client has. The next request names them.</summary>
    public WatchCursor Cursor { get; private set; } = new(query.From - 1);

    /// <summary>Takes an answer to the request with <see cref="Cursor"/>.</summary>
    /// <returns>The revisions that are complete now; null if the answer is invalid.</returns>
    public IReadOnlyList<RevisionChanges>? Take(WatchAnswer answer)
    {
        if (answer.Next.After < Cursor.After || !TryHold(answer.Items)) return null;

        var isNews = answer.Next.After > Cursor.After;
        Cursor = answer.Next;
        var complete = _held.TakeWhile(change => change.Revision <= Cursor.After).ToList();
        _held.RemoveRange(0, complete.Count);
        if (complete.Count > 0)
            return [.. complete.GroupBy(change => change.Revision).Select(all => new RevisionChanges(all.Key, [.. all]))];

        return query.WithProgress && isNews ? [new RevisionChanges(Cursor.After, [])] : [];
    }

    /// <summary>Takes the held changes except the last one, whose previous entry may follow.</summary>
    public IReadOnlyList<KeyValueChange> TakePart()
    {
        var part = _held[..Math.Max(0, _held.Count - 1)];
        _held.RemoveRange(0, part.Count);
        return part;
    }

    private bool TryHold(IReadOnlyList<WatchItem> items)
    {
        foreach (var (kind, entry) in items)
        {
            if (kind is { } change)
            {
                _held.Add(new KeyValueChange(change, entry));
                continue;
            }

            if (_held.Count == 0) return false;

            _held[^1] = _held[^1] with { Previous = new KeyValueEntry(_held[^1].Entry.Key, entry.Value, entry.KeyVersion) };
        }

        return true;
    }
}
