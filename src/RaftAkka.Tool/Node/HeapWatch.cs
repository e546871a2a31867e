using System.Diagnostics;
using System.Runtime.ExceptionServices;
using RaftAkka.Memory;
using RaftAkka.Platform;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>Ends a process that only runs a server when its memory has run out.</summary>
internal sealed class HeapWatch : IDisposable
{
    private readonly AutoResetEvent _wake = new(initialState: false);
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
            + $"{MemoryPlan.ProcessHeap >> 20} MiB. It stops; no acknowledged write "
            + "is lost. Start it with more memory, and compare the store's size and limit with "
            + "'raftakka store show'.";
        try
        {
            while (!IsHeapFull())
            {
                if (_isDisposed) return;
                _wake.WaitOne();
            }

            _logFailure(failure);
        }
        catch (OutOfMemoryException)
        {
            Console.Error.WriteLine(failure);
        }

        Environment.Exit(ExitCode.Failed);
    }
}
