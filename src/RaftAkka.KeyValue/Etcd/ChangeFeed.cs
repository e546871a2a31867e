using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>
/// Reads all changes of the store with one poll, for as long as it has subscriptions, and wakes those that a
/// change concerns. They share its copies of the latest changes. Thread-safe.
/// </summary>
/// <param name="poll">Sends a stale long poll. Its failure ends the feed.</param>
/// <param name="floor">It is kept at or above each revision that the feed has begun to read.</param>
internal sealed class ChangeFeed(Func<byte[], Task<ReadOnlyMemory<byte>>> poll, RevisionFloor floor)
{
    // Enough for a value and its previous one, both of the maximum size.
    private const long KeptBytesMax = 5 * 1024 * 1024;
    private const int ChangeOverheadBytes = 256;

    private static readonly WatchQuery All = new(KeyRange.All) { WithPrevious = true };

    private readonly SubscriptionIndex _byKeys = new();
    private readonly LinkedList<KeyValueChange?> _kept = [];
    private readonly HashSet<Subscription> _concerned = [];
    private readonly List<Subscription> _found = [];
    private WatchCursor _cursor;
    private long _keptBytes;
    private bool _isRunning;

    /// <summary>The number of subscriptions.</summary>
    public int Count { get; private set; }

    /// <summary>Guards the feed and its subscriptions.</summary>
    internal Lock Gate { get; } = new();

    /// <summary>The subscriptions have heard of all changes up to this revision.</summary>
    internal long Revision => _cursor.After;

    public static long BytesOf(KeyValueChange change) => ChangeOverheadBytes + change.Entry.Key.Length
        + change.Entry.Value.Length + (change.Previous?.Value.Length ?? 0);

    /// <param name="query">The changes. Its first revision is positive, and may be in the future.</param>
    public Subscription Subscribe(WatchQuery query)
    {
        lock (Gate)
        {
            var starts = !_isRunning;
            if (starts) (_isRunning, _cursor) = (true, new WatchCursor(floor.Revision));

            var subscription = new Subscription(this, query);
            subscription.Miss(floor.Revision);
            subscription.Place = _byKeys.Add(query.Keys, subscription);
            Count++;
            if (starts) _ = RunAsync();
            return subscription;
        }
    }

    internal void Remove(Subscription subscription)
    {
        if (subscription.Place is not { } place) return;

        _byKeys.Remove(place);
        _concerned.Remove(subscription);
        (subscription.Place, Count) = (null, Count - 1);
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                var reply = await PollAsync(_cursor).ConfigureAwait(false);
                var hasGap = ReplyReader.Status(reply) == ReplyStatus.Compacted;
                if (hasGap) reply = await PollAsync(new WatchCursor(-1)).ConfigureAwait(false);
                var answer = ReplyReader.Watch(EtcdStoreException.ThrowIfRefused(reply, "a watch"))
                    ?? throw KeyValueClient.NoAnswerTo("a watch");
                floor.Raise(answer.Next.After + Math.Sign(answer.Next.Skipped));
                lock (Gate)
                {
                    if (hasGap) SkipTo(answer.Next.After);
                    else Publish(answer);
                    if (Count > 0) continue;

                    End(failure: null);
                    return;
                }
            }
        }
        catch (Exception failure)
        {
            lock (Gate) End(failure);
        }
    }

    private Task<ReadOnlyMemory<byte>> PollAsync(WatchCursor cursor) =>
        poll(Request.Watching(new WatchRequest(All, cursor) { IsRunning = true }));

    private void Publish(WatchAnswer answer)
    {
        foreach (var (kind, entry) in answer.Items)
        {
            if (kind is { } change) Add(new KeyValueChange(change, entry));
            else if (_kept.Last is { Value: { } last } node)
            {
                node.Value = last with { Previous = new(last.Entry.Key, entry.Value, entry.KeyVersion) };
                _keptBytes += entry.Value.Length;
            }
        }

        // An idle store keeps no copies, because a client may have compacted them away.
        KeepAtMost(answer.Next == _cursor ? 0 : KeptBytesMax);
        _cursor = answer.Next;
        foreach (var subscription in _concerned) subscription.Wake();
        if (_cursor.Skipped == 0) _concerned.Clear();   // Otherwise they wait for the rest of a revision.
    }

    private void Add(KeyValueChange change)
    {
        var node = _kept.AddLast(change);
        _keptBytes += BytesOf(change);
        _byKeys.Find(change.Entry.Key, _found);
        foreach (var subscription in _found)
            if (subscription.Offer(node)) _concerned.Add(subscription);
        _found.Clear();
    }

    // The store has dropped changes that the feed needs. Each watcher finds out whether it needs them, too.
    private void SkipTo(long revision)
    {
        if (revision <= Revision) return;   // A server that lags has named it.

        KeepAtMost(0);
        foreach (var subscription in _byKeys.All()) subscription.Miss(revision);
        _cursor = new WatchCursor(revision);
    }

    private void End(Exception? failure)
    {
        _isRunning = false;
        KeepAtMost(0);
        foreach (var subscription in _byKeys.All()) subscription.Fail(failure!);
    }

    private void KeepAtMost(long bytes)
    {
        while (_keptBytes > bytes && _kept.First is { } first)
        {
            _keptBytes -= BytesOf(first.Value!);
            _kept.RemoveFirst();
            first.Value = null;   // Subscriptions may still refer to the node.
        }
    }
}
