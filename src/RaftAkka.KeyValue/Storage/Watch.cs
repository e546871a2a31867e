using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>A client's watch. It is a cursor over the history: no changes are stored for it.</summary>
/// <param name="query">The changes to return.</param>
/// <param name="cursor">The changes that the client has.</param>
/// <param name="wake">Called when there may be others.</param>
internal sealed class Watch(WatchQuery query, WatchCursor cursor, Action wake)
{
    public WatchQuery Query => query;

    /// <summary>The revision with which the client would continue at another server.</summary>
    public long KnownToClient { get; } = cursor.After;

    /// <summary>Whether the client gets an answer even if there are no changes for it.</summary>
    public bool OwesProgress { get; set; }

    /// <summary>The changes that the client has, or does not need.</summary>
    public WatchCursor Cursor { get; private set; } = cursor;

    /// <summary>The watch's place among those that wait for a change; null if it does not wait.</summary>
    public RangeIndex<Watch>.Node? Place { get; set; }

    /// <summary>The client needs no change up to a revision.</summary>
    public void Pass(long revision)
    {
        if (revision > Cursor.After) Cursor = new WatchCursor(revision);
    }

    /// <summary>There may be a change that the client needs.</summary>
    /// <param name="seen">The last revision that certainly has none.</param>
    public void Wake(long seen)
    {
        Pass(seen);
        wake();
    }
}

/// <summary>The watches that wait for a change. Finds those that a change concerns, without looking at the others.</summary>
internal sealed class WaitingWatches
{
    // Each report costs another poll.
    private const int ReportsMax = 2_000;

    private readonly RangeIndex<Watch> _byKeys = new();
    private readonly List<Watch> _found = [];
    private long _reportedAt;

    public int Count { get; private set; }

    /// <summary>Lets a watch wait that needs no change up to now. It stops to wait when it is woken.</summary>
    public void Add(Watch watch)
    {
        watch.Place = _byKeys.Add(watch.Query.Keys, watch);
        Count++;
        _reportedAt = Math.Min(_reportedAt, watch.KnownToClient);
    }

    public void Remove(Watch watch)
    {
        if (watch.Place is not { } place) return;

        _byKeys.Remove(place);
        Count--;
        watch.Place = null;
    }

    /// <summary>Wakes the watches of the keys that the latest revision has changed.</summary>
    public void OnCommitted(KeyValueState state)
    {
        if (_byKeys.IsEmpty) return;

        // A command that deletes more than the tail can hold has dropped some of its own changes.
        if (state.Tail.KeptAfter >= state.Revision)
        {
            _byKeys.FindAll(_found);
            WakeFound(state.Revision);
            return;
        }

        foreach (var position in state.History.LatestPositions)
        {
            _byKeys.Find(state.History[position].Key, _found);
            WakeFound(state.Revision);
        }
    }

    /// <summary>Whether the history was compacted since all waiting clients heard of their progress.</summary>
    public bool OwesProgress(KeyValueState state) => Count > 0 && state.CompactedRevision > _reportedAt;

    /// <summary>
    /// Moves the clients' cursors before they leave the history. A server that starts from a snapshot knows
    /// nothing before its history, so it could not continue their watches.
    /// </summary>
    public void ReportProgress(KeyValueState state)
    {
        if (!OwesProgress(state)) return;

        var middle = state.CompactedRevision + ((state.Revision - state.CompactedRevision) / 2);
        _byKeys.FindAll(_found);
        _found.RemoveAll(watch => watch.KnownToClient >= middle);
        if (_found.Count <= ReportsMax) _reportedAt = state.CompactedRevision;
        foreach (var watch in _found.OrderBy(watch => watch.KnownToClient).Take(ReportsMax))
        {
            Remove(watch);
            watch.OwesProgress = true;
            watch.Wake(state.Revision);
        }

        _found.Clear();
    }

    /// <summary>Wakes all watches, because another state takes the place of the one whose changes they have seen.</summary>
    /// <param name="seen">The revision of the former state.</param>
    public void OnReplaced(long seen)
    {
        _byKeys.FindAll(_found);
        foreach (var watch in _found)
        {
            Remove(watch);
            watch.Wake(seen);
        }

        _found.Clear();
    }

    private void WakeFound(long revision)
    {
        foreach (var watch in _found)
        {
            // A watch whose client has a later revision from another server keeps waiting.
            if (revision <= watch.Cursor.After) continue;

            Remove(watch);
            watch.Wake(revision - 1);
        }

        _found.Clear();
    }
}
