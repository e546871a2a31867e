using System.Diagnostics;
using System.Runtime;
using System.Runtime.ExceptionServices;
using RaftAkka.Platform;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>
/// Manages the heap of a process that only runs a server: collects garbage early and in the background, and
/// ends the process when its memory has run out.
/// </summary>
internal sealed class HeapWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly CollectionSchedule _schedule = new();
    private readonly AutoResetEvent _wake = new(initialState: false);
    private readonly GCLatencyMode _modeBefore = GCSettings.LatencyMode;
    private readonly Action<string> _logFailure;
    private readonly Action<string> _warn;
    private readonly Thread _thread;
    private Exception? _thrown;
    private long _quietUntil;
    private volatile bool _isDisposed;

    /// <param name="logFailure">Writes the last line of the process.</param>
    /// <param name="warn">Writes a warning.</param>
    public HeapWatch(Action<string> logFailure, Action<string> warn)
    {
        (_logFailure, _warn) = (logFailure, warn);
        _ = IsOfThreadStart(new InvalidOperationException());   // Loads an assembly while that works.

        // Compacting a large heap stops all threads for longer than an election timeout. In this mode, .NET
        // does so only when memory is short.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        AppDomain.CurrentDomain.FirstChanceException += OnException;
        _thread = new Thread(Run) { IsBackground = true, Name = "heap watch" };
        _thread.Start();
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= OnException;
        _isDisposed = true;
        _wake.Set();
        _thread.Join();
        _wake.Dispose();
        GCSettings.LatencyMode = _modeBefore;
    }

    // Akka and the sockets catch this exception too, and may leave a process that runs but serves nobody.
    private void OnException(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is not OutOfMemoryException) return;

        Interlocked.CompareExchange(ref _thrown, thrown.Exception, null);
        _wake.Set();
    }

    // .NET throws the same exception if a thread cannot start, for which it also needs two file descriptors.
    private static bool IsOfThreadStart(Exception thrown) => new StackTrace(thrown).GetFrame(0) is { } frame
        && DiagnosticMethodInfo.Create(frame)?.DeclaringTypeName == typeof(Thread).FullName;

    private bool IsHeapFull()
    {
        if (Interlocked.Exchange(ref _thrown, null) is not { } thrown) return false;
        if (!IsOfThreadStart(thrown)) return true;
        if (Environment.TickCount64 < _quietUntil) return false;

        _quietUntil = Environment.TickCount64 + 60_000;
        _warn("A thread could not start; the server continues. Check the process's limit of "
            + $"{LibC.OpenFilesMax()} open files (ulimit -n, systemd's LimitNOFILE), and its limit for "
            + "threads (ulimit -u, systemd's TasksMax).");
        return false;
    }

    private void Run()
    {
        var failure = "The server has run out of memory: its heap may have "
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20} MiB. It stops; no acknowledged write "
            + "is lost. Start it with more memory, and compare the store's size and limit with "
            + "'raftakka store show'.";
        try
        {
            while (!IsHeapFull())
            {
                if (_isDisposed) return;
                if (!_wake.WaitOne(Interval)) CollectIfDue();
            }

            _logFailure(failure);
        }
        catch (OutOfMemoryException)
        {
            Console.Error.WriteLine(failure);
        }

        Environment.Exit(ExitCode.Failed);
    }

    private void CollectIfDue()
    {
        var bytes = GC.GetTotalMemory(forceFullCollection: false);

        // The mode stays Batch if the operator has turned background collections off.
        if (bytes < CollectionSchedule.GarbageBytesAllowed || GCSettings.LatencyMode == GCLatencyMode.Batch)
            return;

        var (background, blocking) =
            (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var last = background.Index > blocking.Index ? background : blocking;
        var heap = new HeapState(bytes, last.PromotedBytes, GC.CollectionCount(0), background.Index);
        var due = _schedule.Next(heap, TimeSpan.FromMilliseconds(Environment.TickCount64));
        if (due.HasFlag(Collection.Young)) GC.Collect(generation: 1);
        if (due.HasFlag(Collection.Background))
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }
}
