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
    public void A_stream_counts_until_the_last_block_of_its_answer_returns()
    {
        var total = 0L;
        using var memory = new ConnectionMemory(MemoryPool, change => total += change);
        var streams = new ConnectionStreams(memory.Add) { IsReading = true };
        streams.OnHeaders(1);
        streams.OnFinished(1);
        streams.OnRequest(1, headBytes: 2 * KiB);
        var answer = memory.Rent(4 * KiB);
        ConnectionMemory.ReportAnswered(answer.Memory[100..], streams, 1);

        for (var second = 0; second < 60; second++) streams.OnHeartbeat();
        Assert.Equal((6 + 2 + 4) * KiB, total);
        answer.Dispose();
        Assert.Equal((6 + 2) * KiB, total);
        for (var second = 0; second < 14; second++) streams.OnHeartbeat();
        Assert.Equal(0, total);
    }

    [Fact]
    public async Task The_connection_that_holds_the_most_now_is_closed()
    {
        var closed = new TaskCompletionSource<string>();
        var buffers = new ConnectionBuffers(
            () => 1000 * KiB, (connection, text) => closed.SetResult($"{connection.ConnectionId}: {text}"));
        var (earlier, larger, smaller) = (Open("earlier"), Open("larger"), Open("smaller"));
        earlier.Add(960 * KiB);
        earlier.Add(-960 * KiB);

        larger.Add(600 * KiB);
        smaller.Add(360 * KiB);
        smaller.Add(60 * KiB);
        larger.Add(-6 * KiB);   // A closed connection counts as nothing.

        Assert.StartsWith("larger: it holds 600 KiB", await closed.Task.WaitAsync(Within.Deadline));
        Assert.Equal([0, 0, 420 * KiB], [earlier.Held, larger.Held, smaller.Held]);

        ConnectionMemory Open(string name)
        {
            var connection = new DefaultConnectionContext(name);
            connection.Features.Set<IMemoryPoolFeature>(this);
            _ = buffers.ServeAsync(connection, _ => new TaskCompletionSource().Task);
            return connection.Features.Get<ConnectionMemory>()!;
        }
    }
}
