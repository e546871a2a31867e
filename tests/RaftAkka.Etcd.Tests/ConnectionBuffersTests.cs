using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using RaftAkka.Etcd.Http;
using RaftAkka.Testing;

namespace RaftAkka.Etcd.Tests;

public sealed class ConnectionBuffersTests : IMemoryPoolFeature
{
    private const int KiB = 1024;

    public MemoryPool<byte> MemoryPool => MemoryPool<byte>.Shared;

    [Fact]
    public void This_version_of_Kestrel_shows_its_streams() => Assert.True(KestrelStreams.AreKnown);

    [Fact]
    public void A_stream_counts_unless_its_call_does()
    {
        var (total, streams) = (0L, (Open: 1, Pooled: 0));
        using var memory = new ConnectionMemory(MemoryPool, change => total += change);
        memory.Streams = () => streams;

        memory.OnHeaders();
        Assert.Equal((6 + 128) * KiB, Total());   // Its headers may have any size.
        memory.OnRequest(headBytes: 2 * KiB);
        memory.OnCallBegun();
        Assert.Equal(0, Total());
        var answer = memory.Rent(4 * KiB);
        memory.OnCallEnded();
        Assert.Equal((6 + 2 + 4) * KiB, total);
        answer.Dispose();
        streams = (0, 1);
        Assert.Equal((6 + 2) * KiB, Total());
        memory.Dispose();
        Assert.Equal(0, Total());

        long Total()
        {
            memory.Update();
            return total;
        }
    }

    [Fact]
    public async Task The_connection_that_holds_the_most_now_is_closed()
    {
        var closed = new TaskCompletionSource<string>();
        var buffers = new ConnectionBuffers(
            () => 1000 * KiB, (connection, text) => closed.SetResult($"{connection.ConnectionId}: {text}"));
        var (earlier, larger, smaller) = (Open("earlier"), Open("larger"), Open("smaller"));
        Keep(earlier, streams: 160);
        earlier.Streams = null;

        Keep(larger, streams: 100);
        Keep(smaller, streams: 60);
        Keep(smaller, streams: 70);

        Assert.StartsWith("larger: it holds 600 KiB", await closed.Task.WaitAsync(Within.Deadline));
        Assert.Equal([0, 0, 420 * KiB], [earlier.Held, larger.Held, smaller.Held]);

        static void Keep(ConnectionMemory memory, int streams)
        {
            memory.Streams = () => (streams, 0);
            memory.Update();
        }

        ConnectionMemory Open(string name)
        {
            var connection = new DefaultConnectionContext(name);
            connection.Features.Set<IMemoryPoolFeature>(this);
            _ = buffers.ServeAsync(connection, _ => new TaskCompletionSource().Task);
            return connection.Features.Get<ConnectionMemory>()!;
        }
    }
}
