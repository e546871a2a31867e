using System.Runtime.ExceptionServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>
/// One watcher's place in a <see cref="ChangeFeed"/>. It has no queue. If the feed lacks its next changes,
/// the watcher reads them from the store's history. Thread-safe.
/// </summary>
internal sealed class Subscription(ChangeFeed feed, WatchQuery query) : IDisposable
{
    // The watcher needs nothing up to _after, and nothing from after _due to the feed's revision. The changes
    // between the two begin at _first, unless the feed has dropped that node or never had it.
    private long _after = query.From - 1;
    private long _due;
    private LinkedListNode<KeyValueChange?>? _first;
    private TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Exception? _failure;

    /// <summary>Completes when the watcher has to call <see cref="Take"/>.</summary>
    public Task Woken => _woken.Task;

    /// <summary>The revision from which the watcher has to read the history; null if it need not.</summary>
    public long? MissingFrom
    {
        get
        {
            lock (feed.Gate) return IsIdle || _first?.Value is not null ? null : _after + 1;
        }
    }

    internal SubscriptionIndex.Place? Place { get; set; }

    private bool IsIdle => _due <= _after;

    /// <summary>Call when the watcher has read the history up to a revision.</summary>
    public void OnRead(long through)
    {
        lock (feed.Gate) (_after, _first) = (Math.Max(_after, through), null);
    }

    /// <summary>Wakes the watcher, and lets it reach a revision even if the feed has not.</summary>
    public void Reach(long revision)
    {
        lock (feed.Gate)
        {
            if (revision > feed.Revision) Miss(revision);
            Wake();
        }
    }

    /// <summary>Takes about a page of whole revisions from the feed.</summary>
    /// <param name="changes">Gets the changes.</param>
    /// <param name="tryHold">Takes memory for them. Without it, the watcher has to read the history.</param>
    /// <returns>The revision up to which the watcher now has all its changes.</returns>
    public long Take(Queue<KeyValueChange> changes, Predicate<long> tryHold)
    {
        lock (feed.Gate)
        {
            if (_failure is not null) ExceptionDispatchInfo.Throw(_failure);
            if (!IsIdle && _first?.Value is not null) TakeKept(changes, tryHold);

            PassIfIdle();
            if (Woken.IsCompleted && (IsIdle || (_after >= feed.Revision && _first?.Value is not null)))
                _woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _after;
        }
    }

    public void Dispose()
    {
        lock (feed.Gate) feed.Remove(this);
    }

    /// <returns>Whether the watcher needs this change of one of its keys.</returns>
    internal bool Offer(LinkedListNode<KeyValueChange?> node)
    {
        var change = node.Value!;
        if (change.Revision <= _after || !HasKind(change)) return false;

        if (IsIdle) (_after, _first) = (change.Revision - 1, node);
        _due = Math.Max(_due, change.Revision);
        return true;
    }

    /// <summary>The feed cannot tell which changes up to a revision the watcher needs.</summary>
    internal void Miss(long revision)
    {
        if (Place is not null) PassIfIdle();   // The feed knows nothing about the past of a new one.
        (_due, _first) = (Math.Max(_due, revision), null);
        if (!IsIdle) Wake();
    }

    internal void Fail(Exception failure)
    {
        _failure = failure;
        feed.Remove(this);
        Wake();
    }

    internal void Wake() => _woken.TrySetResult();

    private bool HasKind(KeyValueChange change) => query.Only is not { } kind || change.Kind == kind;

    private void PassIfIdle()
    {
        if (IsIdle) _after = Math.Max(_after, feed.Revision);
    }

    private void TakeKept(Queue<KeyValueChange> changes, Predicate<long> tryHold)
    {
        var (found, bytes, until) = (new List<KeyValueChange>(), 0L, Math.Min(_due, feed.Revision));
        for (; _first?.Value is { } change && change.Revision <= until; _first = _first.Next)
        {
            if (!HasKind(change) || !query.Keys.Contains(change.Entry.Key.Span)) continue;

            found.Add(
                query.WithPrevious || change.Previous is null ? change : change with { Previous = null });
            bytes += ChangeFeed.BytesOf(found[^1]);
            if (bytes >= KeyValueLimits.PageBytesMax) until = change.Revision;
        }

        if (bytes > 0 && !tryHold(bytes))
        {
            _first = null;
            return;
        }

        found.ForEach(changes.Enqueue);
        _after = Math.Max(_after, until);
    }
}
