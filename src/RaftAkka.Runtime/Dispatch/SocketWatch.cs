using System.Net.Sockets;
using System.Runtime.CompilerServices;
using RaftAkka.Platform;

namespace RaftAkka.Dispatch;

/// <summary>What the callbacks of a socket do, which decides where they run.</summary>
internal enum SocketWork
{
    /// <summary>They open a connection, and TLS takes milliseconds for that. They run on the pool.</summary>
    Opening,

    /// <summary>
    /// They may reach an application's code, such as a serializer. They count as work that may block, and go
    /// to the pool while it has queued work: a busy pool forms larger batches, and a server whose pool is
    /// starved must stop responding.
    /// </summary>
    Application,

    /// <summary>They run only RaftAkka's code, which never blocks, and so always run at once.</summary>
    Own,
}

/// <summary>
/// Lets the <see cref="SocketThreads"/> wait for one socket. At most one read and one write wait at a time. A
/// callback runs once, and may find that the socket is not ready after all. Thread-safe.
/// </summary>
/// <remarks>
/// Never use the socket's asynchronous methods. Once one of them has waited, .NET's own thread wakes for each
/// packet, too.
/// </remarks>
internal sealed class SocketWatch(Socket socket, SocketThreads threads)
{
    private static long _lastId;

    private readonly Lock _gate = new();
    private Action? _onReadable;
    private Action? _onWritable;
    private volatile bool _isClosed;

    /// <summary>
    /// Unlike a file descriptor, the id is never reused, so a late event cannot reach another socket.
    /// </summary>
    public long Id { get; } = Interlocked.Increment(ref _lastId);

    public Socket Socket => socket;

    public SocketWork Work { get; set; }

    /// <returns>
    /// Null if <see cref="SocketThreads.Shared"/> is null, so the caller must use .NET's asynchronous I/O.
    /// </returns>
    public static SocketWatch? TryCreate(Socket socket) =>
        SocketThreads.Shared is { } threads ? new SocketWatch(socket, threads) : null;

    /// <summary>Receives without waiting. The socket must not be blocking.</summary>
    /// <returns>The number of bytes.</returns>
    public int Receive(Span<byte> into, out SocketError error)
    {
        try
        {
            if (!_isClosed) return socket.Receive(into, SocketFlags.None, out error);
        }
        catch (ObjectDisposedException)
        {
            // The socket's owner has disposed it, and is about to close this watch.
        }

        error = SocketError.OperationAborted;
        return 0;
    }

    /// <summary>Sends as much as fits without waiting. The socket must not be blocking.</summary>
    /// <param name="rest">The bytes to send; afterwards, those that are left.</param>
    public SocketError Send(ref ReadOnlyMemory<byte> rest)
    {
        try
        {
            while (!rest.IsEmpty)
            {
                if (_isClosed) return SocketError.OperationAborted;

                rest = rest[socket.Send(rest.Span, SocketFlags.None, out var error)..];
                if (error != SocketError.Success) return error;
            }

            return SocketError.Success;
        }
        catch (ObjectDisposedException)
        {
            return SocketError.OperationAborted;
        }
    }

    /// <summary>
    /// Runs the callback once the socket is ready or this watch is closed, but never inline.
    /// </summary>
    public void When(Readiness wanted, Action callback)
    {
        lock (_gate)
        {
            if (wanted == Readiness.Readable) _onReadable = callback;
            else _onWritable = callback;
            Arm();
        }
    }

    /// <summary>An awaitable form of the callback. A cancellation closes this watch.</summary>
    public Wait Until(Readiness wanted, CancellationToken token) => new(this, wanted, token);

    /// <summary>
    /// Ends all current and future waits. Call it when the socket closes, because epoll reports no event for
    /// that.
    /// </summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Arm();
        }
    }

    /// <summary>Removes and returns the callbacks that an epoll event triggers.</summary>
    public (Action? OnReadable, Action? OnWritable) Take(Readiness ready)
    {
        lock (_gate)
        {
            (Action? OnReadable, Action? OnWritable) due = default;
            if (ready.HasFlag(Readiness.Readable)) (due.OnReadable, _onReadable) = (_onReadable, null);
            if (ready.HasFlag(Readiness.Writable)) (due.OnWritable, _onWritable) = (_onWritable, null);
            Arm();
            return due;
        }
    }

    // Call it under the lock. An event disarms both directions, and arming replaces both.
    private void Arm()
    {
        var wanted = (_onReadable is null ? 0 : Readiness.Readable)
            | (_onWritable is null ? 0 : Readiness.Writable);
        if (wanted != Readiness.None && !_isClosed && threads.TryAdd(this, wanted)) return;

        threads.Remove(this);
        if (wanted == Readiness.None) return;

        _isClosed = true;
        if (_onReadable is not null) PoolWork.Shared.Run(_onReadable);
        if (_onWritable is not null) PoolWork.Shared.Run(_onWritable);
        (_onReadable, _onWritable) = (null, null);
    }

    /// <summary>Only for <c>await</c>, which restores the execution context itself.</summary>
    internal readonly struct Wait(SocketWatch watch, Readiness wanted, CancellationToken token)
        : ICriticalNotifyCompletion
    {
        private readonly CancellationTokenRegistration _registration =
            token.UnsafeRegister(static watch => ((SocketWatch)watch!).Close(), watch);

        public bool IsCompleted => false;

        public Wait GetAwaiter() => this;

        public void OnCompleted(Action continuation) => watch.When(wanted, continuation);

        public void UnsafeOnCompleted(Action continuation) => watch.When(wanted, continuation);

        public void GetResult()
        {
            _registration.Dispose();
            token.ThrowIfCancellationRequested();
        }
    }
}
