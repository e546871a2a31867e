using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Limits the loads that run at one instance, because one command can wake thousands of large states. Loads
/// wait in four queues that are served in rotation: short and long ones, each with and without a caller. So
/// a backlog of messages or of long histories does not hold up the other kinds, unless memory is short.
/// Thread-safe.
/// </summary>
/// <param name="scheduler">Continues the loads that have waited.</param>
/// <param name="loadsMax">The most that run at once. A quarter of them may be long.</param>
/// <param name="isShortOfMemory">While it returns true, only one load runs. It must return at once.</param>
internal sealed class LoadLimiter(WorkScheduler scheduler, int loadsMax, Func<bool> isShortOfMemory)
{
    /// <summary>
    /// An <c>Apply</c> that hangs cannot be ended. So a load stops counting when it has made no progress for
    /// this long.
    /// </summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(10);

    private const long HeapBytesPerLoad = 12 << 20;

    // A snapshot's bytes, their copy and the state together take several times its size.
    private const long SnapshotBytesPerWeight = 8 << 20;

    // About a megabyte of events. After so many pages, a long load lets the waiting ones run.
    private const int PagesPerTurn = 16;

    private readonly Lock _gate = new();
    private readonly LinkedList<Ticket>[] _queues = [[], [], [], []];
    private readonly LinkedList<Ticket> _running = [];
    private int _weightOfRunning;
    private int _paused;
    private int _nextQueue;
    private int _nextLongQueue = 2;

    /// <summary>Whether a load runs. None waits otherwise.</summary>
    public bool HasLoads
    {
        get
        {
            lock (_gate) return _running.Count > 0;
        }
    }

    public bool IsShortOfMemory => isShortOfMemory();

    private TimeSpan Now => scheduler.Now;

    // The two queues of long loads alternate strictly, so that light loads cannot keep a heavy one waiting.
    private int LongQueueInTurn => _queues[_nextLongQueue].Count > 0 ? _nextLongQueue : _nextLongQueue ^ 1;

    /// <summary>The limit for a heap of at most so many bytes.</summary>
    public static int LoadsMaxFor(long heapBytes) => (int)Math.Clamp(heapBytes / HeapBytesPerLoad, 8, 256);

    /// <summary>The number of long loads that one with a snapshot of so many bytes counts as.</summary>
    public static int WeightOfLongLoad(long snapshotBytes) =>
        1 + (int)(snapshotBytes / SnapshotBytesPerWeight);

    /// <summary>Call it several times a second.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            foreach (var stalled in _running.Where(load => Now - load.LastProgress >= StallTimeout).ToList())
                Remove(stalled);
            StartWaitingLoads();
        }
    }

    private LinkedList<Ticket> QueueOf(Ticket load) =>
        _queues[(load.Weight > 0 ? 2 : 0) + (load.HasCaller ? 1 : 0)];

    private bool HasRoomFor(int weight) => _weightOfRunning == 0 || _weightOfRunning + weight <= loadsMax / 4;

    private void Remove(Ticket load)
    {
        if (load.Node.List == _running) _weightOfRunning -= load.Weight;
        if (load.IsPaused) _paused--;
        load.IsPaused = false;
        load.Node.List?.Remove(load.Node);
    }

    // Each paused load keeps its state in memory, so there are no more of them than may run.
    private bool TryPause(Ticket load)
    {
        if (_paused >= loadsMax || _queues[2].Count + _queues[3].Count == 0) return false;

        Remove(load);
        QueueOf(load).AddLast(load.Node);
        _paused++;
        return load.IsPaused = true;
    }

    private void StartWaitingLoads()
    {
        while (_running.Count < loadsMax && FindNextQueue() is { } next)
        {
            if (isShortOfMemory() && _running.Count > 0) return;

            var load = _queues[next].First!.Value;
            _nextQueue = next + 1;
            if (load.Weight > 0) _nextLongQueue = next ^ 1;
            Remove(load);
            _running.AddLast(load.Node);
            _weightOfRunning += load.Weight;
            load.LastProgress = Now;
            if (load.Start is { } start) scheduler.Post(start.SetResult);
        }
    }

    private int? FindNextQueue()
    {
        for (var step = 0; step < _queues.Length; step++)
        {
            var at = (_nextQueue + step) % _queues.Length;
            if (_queues[at].First?.Value is not { } first) continue;
            if (first.Weight == 0 || (at == LongQueueInTurn && HasRoomFor(first.Weight))) return at;
        }

        return null;
    }

    /// <summary>One load, which waits in a queue or runs. Dispose it when the load has ended.</summary>
    public sealed class Ticket : IDisposable
    {
        private readonly LoadLimiter _limiter;
        private int _pages;

        public Ticket(LoadLimiter limiter) => (_limiter, Node) = (limiter, new(this));

        public LinkedListNode<Ticket> Node { get; }

        /// <summary>0 for a short load, which needs only one answer of the journal.</summary>
        public int Weight { get; private set; }

        public bool HasCaller { get; private set; }

        public TimeSpan LastProgress { get; set; }

        /// <summary>Whether it has begun its replay, and now waits behind other loads.</summary>
        public bool IsPaused { get; set; }

        /// <summary>Null unless the load has to wait.</summary>
        public TaskCompletionSource? Start { get; private set; }

        /// <summary>Ends when the load may run. A load that runs stops counting meanwhile.</summary>
        /// <param name="weight">0 until the load is known to be long.</param>
        public Task WaitAsync(int weight)
        {
            lock (_limiter._gate)
            {
                _limiter.Remove(this);
                Weight = weight;
                _limiter.QueueOf(this).AddLast(Node);
                return AwaitStart();
            }
        }

        /// <summary>Lets a short load that runs continue as a long one, unless that has to wait.</summary>
        public bool TryBecomeLong(int weight)
        {
            lock (_limiter._gate)
            {
                // Otherwise a stream of light loads would keep a heavy one waiting.
                if (_limiter._queues[2].Count + _limiter._queues[3].Count > 0) return false;
                if (Node.List != _limiter._running || !_limiter.HasRoomFor(weight)) return false;

                Weight = weight;
                _limiter._weightOfRunning += weight;
                return true;
            }
        }

        /// <summary>
        /// Call it when a command or a query needs the load, which then passes the messages.
        /// </summary>
        public void OnCaller()
        {
            lock (_limiter._gate)
            {
                if (HasCaller) return;

                HasCaller = true;
                if (Node.List is null || Node.List == _limiter._running) return;

                Node.List.Remove(Node);
                _limiter.QueueOf(this).AddLast(Node);
            }
        }

        /// <summary>
        /// Await it after each page of events. States that began while memory was plentiful can fill the heap
        /// as they grow. So while it is short, only the oldest load continues. Otherwise very long
        /// histories take turns with the waiting loads.
        /// </summary>
        public Task ContinueAsync()
        {
            lock (_limiter._gate)
            {
                LastProgress = _limiter.Now;
                if (Weight == 0 || Node.List != _limiter._running) return Task.CompletedTask;
                if (!_limiter.IsShortOfMemory)
                    return ++_pages % PagesPerTurn == 0 && _limiter.TryPause(this)
                        ? AwaitStart()
                        : Task.CompletedTask;
                if (Node.Previous is null) return Task.CompletedTask;

                _limiter.Remove(this);
                _limiter.QueueOf(this).AddFirst(Node);
                return AwaitStart();
            }
        }

        public void Dispose()
        {
            lock (_limiter._gate)
            {
                _limiter.Remove(this);
                _limiter.StartWaitingLoads();
            }
        }

        private Task AwaitStart()
        {
            Start = null;
            _limiter.StartWaitingLoads();
            return Node.List == _limiter._running ? Task.CompletedTask : (Start = new()).Task;
        }
    }
}
