namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Limits how many aggregates of one class notices wake at once at this instance. Claims are faster than
/// loads, and a woken aggregate takes kilobytes, and queues its reads in front of all later ones. So the
/// other notices wait here, where they take a few hundred bytes, and their senders are served round-robin.
/// Thread-safe.
/// </summary>
internal sealed class NoticeBacklog
{
    /// <summary>So many reads keep the journal busy, and delay a claim only briefly.</summary>
    public const int SharedPermits = 128;

    /// <summary>
    /// Up to this number, a queue without a permit gets one at once, because the others may have long loads.
    /// </summary>
    public const int PermitsMax = 1_000;

    /// <summary>A further notice that would wait is dropped, and comes again after its back-off.</summary>
    public const int WaitingMax = 100_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<QueueKey, NoticeQueue> _queues = [];

    // Each queue with waiting notices is in one of these two.
    private readonly LinkedList<NoticeQueue> _withoutPermit = [];
    private readonly LinkedList<NoticeQueue> _withPermit = [];
    private int _permits;
    private int _waiting;

    /// <summary>Wakes an aggregate. It is called under a lock, so it must only post that work.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="senderPrefix">That of the notice.</param>
    /// <param name="permit">Dispose it when the aggregate has read its messages, or never will.</param>
    public delegate void Wake(string id, string senderPrefix, IDisposable permit);

    /// <returns>False if the notice is dropped.</returns>
    public bool TryAdd(QueueKey key, string id, Wake wake)
    {
        lock (_gate)
        {
            var queue = _queues.GetValueOrDefault(key);
            if (_waiting >= WaitingMax && (queue is not null || _permits >= PermitsMax)) return false;

            queue ??= _queues[key] = new NoticeQueue(key);
            queue.Waiting.Enqueue((id, wake));
            _waiting++;
            Place(queue);
            GrantPermits();
            return true;
        }
    }

    private void Release(NoticeQueue queue)
    {
        lock (_gate)
        {
            _permits--;
            queue.Permits--;
            Place(queue);
            GrantPermits();
        }
    }

    private void GrantPermits()
    {
        while (FindNext() is { } queue)
        {
            var (id, wake) = queue.Waiting.Dequeue();
            _waiting--;
            _permits++;
            queue.Permits++;
            queue.Node.List!.Remove(queue.Node);
            Place(queue);
            wake(id, queue.Key.SenderPrefix, new Permit(this, queue));
        }
    }

    private NoticeQueue? FindNext()
    {
        if (_permits < PermitsMax && _withoutPermit.First is { } first) return first.Value;

        return _permits < SharedPermits ? _withPermit.First?.Value : null;
    }

    // A queue that is in the right list keeps its position.
    private void Place(NoticeQueue queue)
    {
        var list = queue.Waiting.Count == 0 ? null : queue.Permits == 0 ? _withoutPermit : _withPermit;
        if (queue.Node.List != list)
        {
            queue.Node.List?.Remove(queue.Node);
            list?.AddLast(queue.Node);
        }

        if (list is null && queue.Permits == 0) _queues.Remove(queue.Key);
    }

    /// <summary>Notices with the same key wake their aggregates in the order of their arrival.</summary>
    /// <param name="SenderPrefix">The same for one sender's messages, or reminders with one key.</param>
    /// <param name="NeedsLoad">An aggregate that is in memory must not wait for the loads of others.</param>
    public readonly record struct QueueKey(string SenderPrefix, bool NeedsLoad);

    private sealed class NoticeQueue
    {
        public NoticeQueue(QueueKey key) => (Key, Node) = (key, new(this));

        public QueueKey Key { get; }

        public LinkedListNode<NoticeQueue> Node { get; }

        public Queue<(string Id, Wake Wake)> Waiting { get; } = new();

        public int Permits { get; set; }
    }

    private sealed class Permit(NoticeBacklog backlog, NoticeQueue queue) : IDisposable
    {
        private bool _isReleased;

        public void Dispose()
        {
            if (!Interlocked.Exchange(ref _isReleased, true)) backlog.Release(queue);
        }
    }
}
