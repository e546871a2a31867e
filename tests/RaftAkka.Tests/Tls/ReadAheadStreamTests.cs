using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using RaftAkka.Dispatch;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

[Needs(Need.Sockets)]
public abstract class ReadAheadStreamTests : IDisposable
{
    private readonly Socket _sender = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ReadAheadStream _stream;

    private ReadAheadStreamTests(Func<Socket, SocketWatch?> watch)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _sender.Connect(listener.LocalEndpoint);
        var accepted = listener.AcceptSocket();
        _stream = new ReadAheadStream(accepted, watch(accepted));
    }

    public void Dispose()
    {
        _sender.Dispose();
        _stream.Socket.Dispose();
        _stream.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task One_receive_serves_several_reads()
    {
        _sender.Send([1, 2, 3]);

        Assert.Equal([1], await ReadAsync(1));
        Assert.Equal(0, _stream.Socket.Available);
        Assert.Empty(await ReadAsync(0));
        Assert.Equal([2, 3], await ReadAsync(10));
    }

    [Fact]
    public async Task A_read_holds_no_buffer_while_it_waits_and_ends_with_the_connection()
    {
        _sender.Send([1]);
        await ReadAsync(1);

        var waiting = ReadAsync(1);
        Assert.Equal((false, 0), (waiting.IsCompleted, _stream.Held));

        _sender.Shutdown(SocketShutdown.Send);
        Assert.Empty(await waiting);
    }

    [Fact]
    public async Task A_reset_is_an_error_and_not_the_end_of_the_stream()
    {
        var waiting = ReadAsync(1);

        _sender.Close(timeout: 0);

        var failure = await Assert.ThrowsAsync<IOException>(() => waiting);
        Assert.Equal(SocketError.ConnectionReset, Assert.IsType<SocketException>(failure.InnerException).SocketErrorCode);
    }

    [Fact]
    public async Task A_closed_stream_drops_its_unread_bytes()
    {
        _sender.Send([1, 2]);
        await ReadAsync(1);

        await _stream.DisposeAsync();

        Assert.Equal(0, _stream.Held);
    }

    [Fact]
    public async Task A_handshake_can_cancel_its_read()
    {
        using var timeout = new CancellationTokenSource();
        var waiting = _stream.ReadAsync(new byte[1], timeout.Token).AsTask();

        await timeout.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Patience.Limit));
    }

    [Fact]
    public async Task A_write_waits_for_a_slow_reader_while_a_read_waits_too()
    {
        var sent = RandomNumberGenerator.GetBytes(4 << 20);
        _stream.Socket.SendBufferSize = 64 * 1024;
        var reading = ReadAsync(1);
        var writing = _stream.WriteAsync(sent.AsMemory()).AsTask();
        Assert.False(writing.IsCompleted);

        var received = new byte[sent.Length];
        await using var peer = new NetworkStream(_sender);
        await peer.ReadExactlyAsync(received).AsTask().WaitAsync(Patience.Limit);
        await writing.WaitAsync(Patience.Limit);
        _sender.Send([7]);

        Assert.True(sent.AsSpan().SequenceEqual(received));
        Assert.Equal([7], await reading.WaitAsync(Patience.Limit));
    }

    [Fact]
    public async Task A_displaced_handshake_ends_at_once()
    {
        var waiting = ReadAsync(1);

        _stream.Socket.Dispose();
        SocketThreads.OnDisposed(_stream.Socket);

        await Assert.ThrowsAsync<IOException>(() => waiting.WaitAsync(Patience.Limit));
    }

    private async Task<byte[]> ReadAsync(int most)
    {
        var bytes = new byte[most];
        return bytes[..await _stream.ReadAsync(bytes)];
    }

    public sealed class WithOwnThreads() : ReadAheadStreamTests(SocketWatch.TryCreate);

    public sealed class WithThoseOfDotNet() : ReadAheadStreamTests(_ => null);
}
