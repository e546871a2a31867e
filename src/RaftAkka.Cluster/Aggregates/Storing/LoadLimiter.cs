using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Limits the loads that run at one instance, because one command can wake thousands of large states. Short
/// loads have one lane, and long ones have a lane for each power of ten of their events. The lanes are served
/// in rotation, and each has a share of the limit. So a load never waits for a much longer one, and none
/// starves, unless memory is short. Thread-safe.
/// </summary>
/// <param name="scheduler">Continues the loads that have waited.</param>
/// <param name="loadsMax">The maximum number of concurrent loads. Long loads share a quarter of it.</param>
/// <param name="isShortOfMemory">While it returns true, only one load runs. It must return at once.</param>
internal sealed class LoadLimiter(WorkScheduler scheduler, int loadsMax, Func<bool> isShortOfMemory)
{
    /// <summary>
    /// A load stops counting towards the limit when it has made no progress for this long, because an
    /// <c>Apply</c> that hangs cannot be aborted.
    /// </summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(10);

    private const long HeapBytesPerLoad = 12 << 20;

    // A snapshot's bytes, their copy and the state together take several times its size.
    private const long SnapshotBytesPerWeight = 8 << 20;

    // One lane for short loads, and one for each possible number of digits in an event count.
    private const int LaneCount = 1 + 19;

    private readonly Lock _gate = new();
    private readonly Lane[] _lanes = [.. Enumerable.Range(0, LaneCount).Select(_ => new Lane())];
    private readonly LinkedList<Ticket> _running = [];
    private int _nextLane;

    /// <summary>Whether a load is running. If none is, none is waiting either.</summary>
    public bool HasLoads
    {
        get
        {
            lock (_gate) return _running.Count > 0;
        }
    }

    public bool IsShortOfMemory => isShortOfMemory();

    private TimeSpan Now => scheduler.Now;

    /// <summary>Returns the limit of concurrent loads for a given heap limit.</summary>
    public static int LoadsMaxFor(long heapBytes) => (int)Math.Clamp(heapBytes / HeapBytesPerLoad, 8, 256);

    /// <summary>The weight of a long load: how many loads it counts as, given its snapshot's size.</summary>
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

    private Lane LaneOf(int weight, long events) =>
        _lanes[weight == 0 ? 0 : 1 + (int)Math.Log10(Math.Max(events, 1))];

    // The lanes of long loads split a quarter of the limit. A lane that exceeds its share when other lanes
    // get work keeps its running loads, but starts no more.
    private bool HasRoomFor(Lane lane, int weight)
    {
        if (lane.Weight == 0) return true;

        var others = _lanes.Skip(1).Count(other => other != lane && (other.Weight > 0 || other.HasWaiting));
        return lane.Weight + weight <= loadsMax / 4 / (1 + others);
    }

    private void Remove(Ticket load)
    {
        if (load.Node.List == _running) load.Lane.Weight -= load.Weight;
        load.Node.List?.Remove(load.Node);
    }

    private void StartWaitingLoads()
    {
        while (_running.Count < loadsMax && FindNextLane() is { } next)
        {
            if (isShortOfMemory() && _running.Count > 0) return;

            var load = _lanes[next].TakeNext();
            _nextLane = next + 1;
            _running.AddLast(load.Node);
            load.Lane.Weight += load.Weight;
            load.LastProgress = Now;
            if (load.Start is { } start) scheduler.Post(start.SetResult);
        }
    }

    private int? FindNextLane()
    {
        for (var step = 0; step < LaneCount; step++)
        {
            var at = (_nextLane + step) % LaneCount;
            if (_lanes[at].Next is { } first && HasRoomFor(_lanes[at], first.Weight)) return at;
        }

        return null;
    }

    /// <summary>
    /// Loads of similar length. Loads with and without a caller alternate strictly, so a backlog of messages
    /// holds up no call, and light loads cannot keep a heavy one waiting.
    /// </summary>
    public sealed class Lane
    {
        private readonly LinkedList<Ticket> _withCaller = [], _withoutCaller = [];
        private bool _prefersCaller;

        /// <summary>The total weight of the lane's running loads.</summary>
        public int Weight { get; set; }

        public bool HasWaiting => Next is not null;

        public Ticket? Next => (QueueFor(_prefersCaller).First ?? QueueFor(!_prefersCaller).First)?.Value;

        public LinkedList<Ticket> QueueFor(bool hasCaller) => hasCaller ? _withCaller : _withoutCaller;

        public Ticket TakeNext()
        {
            var load = Next!;
            QueueFor(load.HasCaller).RemoveFirst();
            _prefersCaller = !load.HasCaller;
            return load;
        }
    }

    /// <summary>One load, which waits in a queue or runs. Dispose it when the load has ended.</summary>
    public sealed class Ticket : IDisposable
    {
        private readonly LoadLimiter _limiter;

        public Ticket(LoadLimiter limiter) =>
            (_limiter, Node, Lane) = (limiter, new(this), limiter._lanes[0]);

        public LinkedListNode<Ticket> Node { get; }

        /// <summary>0 for a short load, which needs only one answer of the journal.</summary>
        public int Weight { get; private set; }

        public bool HasCaller { get; private set; }

        public TimeSpan LastProgress { get; set; }

        public Lane Lane { get; private set; }

        /// <summary>Null unless the load has to wait.</summary>
        public TaskCompletionSource? Start { get; private set; }

        /// <summary>
        /// Completes when the load may run. If it was already running, it gives up its slot meanwhile.
        /// </summary>
        /// <param name="weight">0 until the load is known to be long.</param>
        /// <param name="events">The maximum number of events that a long load applies.</param>
        public Task WaitAsync(int weight, long events = 0)
        {
            lock (_limiter._gate)
            {
                _limiter.Remove(this);
                (Weight, Lane) = (weight, _limiter.LaneOf(weight, events));
                Lane.QueueFor(HasCaller).AddLast(Node);
                return AwaitStart();
            }
        }

        /// <summary>
        /// Turns a running short load into a long one. Returns false if it would have to wait.
        /// </summary>
        public bool TryBecomeLong(int weight, long events)
        {
            lock (_limiter._gate)
            {
                // Do not overtake waiting loads, or a stream of light loads would starve a heavy one.
                var lane = _limiter.LaneOf(weight, events);
                if (lane.HasWaiting) return false;
                if (Node.List != _limiter._running || !_limiter.HasRoomFor(lane, weight)) return false;

                (Weight, Lane) = (weight, lane);
                lane.Weight += weight;
                return true;
            }
        }

        /// <summary>
        /// Call it when a command or a query needs the load, which then overtakes the loads for messages.
        /// </summary>
        public void OnCaller()
        {
            lock (_limiter._gate)
            {
                if (HasCaller) return;

                HasCaller = true;
                if (Node.List is null || Node.List == _limiter._running) return;

                Node.List.Remove(Node);
                Lane.QueueFor(HasCaller).AddLast(Node);
            }
        }

        /// <summary>
        /// Await it after each page of events. While memory is short, only the oldest load continues, because
        /// loads that began with plenty of memory can fill the heap as their states grow.
        /// </summary>
        public Task ContinueAsync()
        {
            lock (_limiter._gate)
            {
                LastProgress = _limiter.Now;
                if (Weight == 0 || Node.List != _limiter._running) return Task.CompletedTask;
                if (!_limiter.IsShortOfMemory || Node.Previous is null) return Task.CompletedTask;

                _limiter.Remove(this);
                Lane.QueueFor(HasCaller).AddFirst(Node);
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
