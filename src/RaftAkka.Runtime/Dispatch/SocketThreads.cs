using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using RaftAkka.Platform;
// These threads wait for real sockets, so the simulator's time is of no use.
#pragma warning disable RS0030

namespace RaftAkka.Dispatch;

/// <summary>
/// The threads that wait for RaftAkka's sockets on Linux, all on one epoll set. The kernel wakes one, which
/// reads, runs the actors and answers. .NET's socket thread would first hand off to another thread. Its
/// public switch for inline completions applies to all sockets, so a library that blocks after an
/// <c>await</c> would stop Raft, too.
/// </summary>
/// <remarks>
/// At least one thread never runs work that may block. If that would need another thread and none can start,
/// the work goes to the pool. Like .NET's own socket threads, these live as long as the process.
/// </remarks>
/// <param name="set">The epoll set.</param>
/// <param name="threadsMax">The maximum number of threads.</param>
internal sealed class SocketThreads(Epoll set, int threadsMax)
{
    public const string Name = "raft-sockets";

    private const int BlockingMax = 4;

    private static readonly TimeSpan StartRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly Lock Creating = new();
    private static SocketThreads? _shared;
    private static volatile bool _servesApplication;

    [ThreadStatic]
    private static Reader? _current;

    // Contains only the watches that are waiting, so that a socket that failed to open leaks nothing. Also
    // serves as the lock.
    private readonly Dictionary<long, SocketWatch> _watches = [];
    private readonly Lock _starting = new();
    private readonly BusyPolling _polling = new();
    private volatile int _threads;
    private int _blocking;
    private long? _lastFailedStart;
    private long _lastEnd;
    private bool _isPolling;

    /// <summary>
    /// Null on other operating systems, and while no file descriptor or thread is available to start the
    /// first thread.
    /// </summary>
    public static SocketThreads? Shared
    {
        get
        {
            // One reader is enough in an application, where most work runs on the pool. In RaftAkka's own
            // executables, these threads do all the work.
            var readers = OwnProcess.IsDeclared ? Math.Max(1, Environment.ProcessorCount / 2) : 1;
            lock (Creating)
            {
                _shared ??= Epoll.TryCreate() is { } created ? new(created, readers + BlockingMax) : null;
                return _shared?.TryStart(readers) == true ? _shared : null;
            }
        }
    }

    /// <summary>
    /// Whether the caller runs on a socket thread. If so, the caller receives only once per epoll event, so
    /// that a flooded socket cannot starve the others. On any other thread it also reads what has arrived
    /// meanwhile.
    /// </summary>
    public static bool IsCurrent => _current is not null;

    /// <summary>Counts the work items that wait for a thread of the pool.</summary>
    public Func<long> WaitingOnPool { get; init; } = static () => ThreadPool.PendingWorkItemCount;

    /// <summary>Starts a thread, or throws as <see cref="Thread.Start()"/> does.</summary>
    public Action<Thread> StartThread { get; init; } = static thread => thread.UnsafeStart();

    /// <summary>False in an application, which needs the cores for its own work.</summary>
    public static bool MayPollBusily => !_servesApplication && Environment.ProcessorCount > 1;

    /// <summary>
    /// Runs work that may block on this thread, after its current callback. By then the socket is armed
    /// again, and no actor is left in the <see cref="RunQueue"/>.
    /// </summary>
    /// <returns>False if not called from a socket callback, or if other work is already scheduled.</returns>
    public static bool TryFollow(IThreadPoolWorkItem work) => _current?.TryFollow(work) == true;

    /// <summary>Turns busy polling off permanently, because this process is more than a client.</summary>
    public static void OnApplication() => _servesApplication = true;

    /// <summary>
    /// Call it after disposing a socket whose <see cref="SocketWatch"/> the caller does not have.
    /// </summary>
    public static void OnDisposed(Socket socket)
    {
        if (Volatile.Read(ref _shared)?._watches is not { } watches) return;

        SocketWatch? waiting;
        lock (watches) waiting = watches.Values.FirstOrDefault(watch => watch.Socket == socket);
        waiting?.Close();
    }

    /// <summary>Starts threads until there are this many.</summary>
    /// <returns>Whether at least one thread runs.</returns>
    public bool TryStart(int threads)
    {
        while (_threads < threads)
            if (!TryAddThread()) break;
        return _threads > 0;
    }

    /// <summary>Only a watch may call this, under its own lock.</summary>
    public bool TryAdd(SocketWatch watch, Readiness wanted)
    {
        lock (_watches) _watches[watch.Id] = watch;
        return set.TryArm(watch.Socket.SafeHandle, wanted, watch.Id);
    }

    /// <summary>Only a watch may call this, under its own lock.</summary>
    public void Remove(SocketWatch watch)
    {
        lock (_watches) _watches.Remove(watch.Id);
    }

    private bool TryAddThread()
    {
        if (_threads >= threadsMax) return false;

        lock (_starting)
        {
            if (_threads >= threadsMax
                || (_lastFailedStart is { } last && Stopwatch.GetElapsedTime(last) < StartRetryDelay))
                return false;

            try
            {
                StartThread(new Thread(new Reader(this).Run) { IsBackground = true, Name = Name });
                _threads++;
                return true;
            }
            catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
            {
                // The process has no file descriptor or memory for another thread.
                _lastFailedStart = Stopwatch.GetTimestamp();
                return false;
            }
        }
    }

    private bool TryBeginBlocking()
    {
        if (Interlocked.Increment(ref _blocking) < _threads || TryAddThread()) return true;

        Interlocked.Decrement(ref _blocking);
        return false;
    }

    private (SocketWatch? Watch, Readiness Ready) AwaitEvent()
    {
        var (ready, id) = (Readiness.None, 0L);
        var start = _lastEnd = Stopwatch.GetTimestamp();
        if (_polling.PaysOff && MayPollBusily && !Interlocked.Exchange(ref _isPolling, true))
        {
            while ((ready = set.Take(waits: false, out id)) == Readiness.None
                && Stopwatch.GetElapsedTime(start) < BusyPolling.TimeMax && WaitingOnPool() == 0)
                Thread.Yield();
            Volatile.Write(ref _isPolling, false);
        }

        while (ready == Readiness.None) ready = set.Take(waits: true, out id);
        _polling.OnPacket(Stopwatch.GetElapsedTime(_lastEnd));
        lock (_watches) return (_watches.GetValueOrDefault(id), ready);
    }

    private sealed class Reader(SocketThreads threads)
    {
        private ExecutionContext _empty = null!;
        private IThreadPoolWorkItem? _following;
        private bool _isInCallback;

        public bool TryFollow(IThreadPoolWorkItem work)
        {
            if (!_isInCallback || _following is not null) return false;

            _following = work;
            return true;
        }

        public void Run()
        {
            (_current, _empty) = (this, ExecutionContext.Capture()!);
            while (true) HandleEvent();
        }

        // Not inlined, so that a sleeping thread keeps no closed connection in memory.
        [MethodImpl(MethodImplOptions.NoInlining)]
        private void HandleEvent()
        {
            if (threads.AwaitEvent() is not ({ } watch, var ready)) return;

            var (onReadable, onWritable) = watch.Take(ready);
            _isInCallback = true;
            if (onWritable is not null) CallBack(onWritable, watch.Work);
            if (onReadable is not null) CallBack(onReadable, watch.Work);
            _isInCallback = false;
            if (_following is not { } work) return;

            _following = null;
            if (!TryRunBlocking(work)) PoolWork.Shared.Run(work);
        }

        private void CallBack(Action callback, SocketWork work)
        {
            if (work == SocketWork.Application) OnApplication();
            if (work == SocketWork.Own) Execute(callback);
            else if (work == SocketWork.Opening || threads.WaitingOnPool() > 0 || !TryRunBlocking(callback))
                PoolWork.Shared.Run(callback);
        }

        private bool TryRunBlocking(object work)
        {
            if (!threads.TryBeginBlocking()) return false;

            Execute(work);
            Interlocked.Decrement(ref threads._blocking);
            return true;
        }

        // As on the pool, no async locals or synchronization context leak from one work item to the next.
        private void Execute(object work) => ExecutionContext.Run(
            _empty,
            static work =>
            {
                if (work is Action action) action();
                else ((IThreadPoolWorkItem)work!).Execute();
            },
            work);
    }
}
