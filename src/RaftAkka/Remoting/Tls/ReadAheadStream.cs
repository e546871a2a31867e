using System.Net.Sockets;
using System.Runtime.CompilerServices;
using RaftAkka.Dispatch;
using RaftAkka.Platform;

namespace RaftAkka.Tls;

/// <summary>
/// A buffered socket stream for an <c>SslStream</c>, which by itself would make two system calls for each 16
/// KiB record. This stream receives many records in one call. It holds no buffer while it waits, and supports
/// only asynchronous calls.
/// </summary>
internal sealed class ReadAheadStream : NetworkStream
{
    private const int BufferBytes = 64 * 1024;

    // Dispose may run concurrently with a read, so it only drops the array. Only a read returns it to the
    // pool.
    private volatile byte[]? _bytes;
    private int _start;
    private int _end;

    public ReadAheadStream(Socket socket, SocketWatch? watch)
        : base(socket, ownsSocket: false) => (socket.Blocking, Watch) = (false, watch);

    /// <summary>
    /// Waits for the socket to become ready; null if .NET's asynchronous calls are used instead.
    /// </summary>
    public SocketWatch? Watch { get; }

    /// <summary>The size of its buffer in bytes.</summary>
    public int Held => _bytes?.Length ?? 0;

    /// <summary>Called before a read waits for the socket.</summary>
    public Action? Waiting { get; set; }

    /// <summary>
    /// Tracks when the <c>SslStream</c> is not decrypting. This stream reports its waits for the socket, and
    /// <c>TlsChannel</c> reports the gaps between reads.
    /// </summary>
    public ReadPauses Pauses { get; } = new();

    /// <summary>Whether a read has returned bytes since this was last set to false.</summary>
    public bool HasReturnedBytes { get; set; }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _start < _end ? new(Take(buffer.Span)) : ReceiveAsync(buffer, cancellationToken);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Watch is not { } watch) return base.WriteAsync(buffer, cancellationToken);

        var error = watch.Send(ref buffer);
        return error == SocketError.Success
            ? default
            : SendRestAsync(watch, buffer, error, cancellationToken);
    }

    public override Task WriteAsync(
        byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("Use ReadAsync.");

    protected override void Dispose(bool disposing)
    {
        _bytes = null;   // Akka keeps references to a connection long after it has closed.
        base.Dispose(disposing);
        if (disposing) Watch?.Close();
    }

    private static IOException FailureOf(SocketError error)
    {
        var cause = new SocketException((int)error);
        return new IOException(cause.Message, cause);
    }

    private static async ValueTask SendRestAsync(
        SocketWatch watch, ReadOnlyMemory<byte> rest, SocketError error, CancellationToken cancellationToken)
    {
        for (; error == SocketError.WouldBlock; error = watch.Send(ref rest))
            await watch.Until(Readiness.Writable, cancellationToken);
        if (error != SocketError.Success) throw FailureOf(error);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        Pauses.Begin();
        Waiting?.Invoke();

        // Either wait may also end without data.
        var hasBytes = Watch is not null && !SocketThreads.IsCurrent && TryReceive();
        for (; !hasBytes; hasBytes = TryReceive())
        {
            if (Watch is { } watch) await watch.Until(Readiness.Readable, cancellationToken);
            else _ = await base.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
        }

        Pauses.End();
        return Take(buffer.Span);
    }

    private bool TryReceive()
    {
        var bytes = BufferPool.Rent(BufferBytes);
        SocketError error;
        var count = Watch is { } watch
            ? watch.Receive(bytes, out error)
            : Socket.Receive(bytes.AsSpan(), SocketFlags.None, out error);
        if (error == SocketError.Success)
        {
            (_bytes, _start, _end) = (bytes, 0, count);
            return true;
        }

        BufferPool.Return(bytes);
        return error == SocketError.WouldBlock ? false : throw FailureOf(error);
    }

    private int Take(Span<byte> buffer)
    {
        var bytes = _bytes;
        ObjectDisposedException.ThrowIf(bytes is null, this);
        var count = Math.Min(buffer.Length, _end - _start);
        bytes.AsSpan(_start, count).CopyTo(buffer);
        _start += count;
        HasReturnedBytes |= count > 0;
        if (_start < _end) return count;

        _bytes = null;
        BufferPool.Return(bytes);
        return count;
    }
}
