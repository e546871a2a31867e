using System.Net;
using System.Net.Sockets;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

[Needs(Need.Sockets)]
public sealed class ReadAheadStreamTests : IDisposable
{
    private readonly Socket _sender = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ReadAheadStream _stream;

    public ReadAheadStreamTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _sender.Connect(listener.LocalEndpoint);
        _stream = new ReadAheadStream(listener.AcceptSocket());
    }

    public void Dispose()
    {
        _sender.Dispose();
        _stream.Socket.Dispose();
        _stream.Dispose();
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
    public async Task A_read_that_completes_on_the_thread_of_its_socket_can_continue_on_the_pool()
    {
        InlineCompletions.TryEnable(_stream.Socket);
        _stream.LeavesSocketThread = true;
        var isOnPool = EndsOnPoolAsync(_stream.ReadAsync(new byte[1]));

        _sender.Send([1]);

        Assert.True(await isOnPool);
    }

    private static async Task<bool> EndsOnPoolAsync(ValueTask<int> read)
    {
        Assert.Equal(1, await read.ConfigureAwait(false));
        return Thread.CurrentThread.IsThreadPoolThread;
    }

    private async Task<byte[]> ReadAsync(int most)
    {
        var bytes = new byte[most];
        return bytes[..await _stream.ReadAsync(bytes)];
    }
}
