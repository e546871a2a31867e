using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using RaftAkka.Etcd.Http;

namespace RaftAkka.Etcd.Tests;

public sealed class ConnectionBuffersTests : IMemoryPoolFeature
{
    private const int KiB = 1024;

    public MemoryPool<byte> MemoryPool => MemoryPool<byte>.Shared;

    [Fact]
    public void An_answer_counts_until_its_last_block_returns()
    {
        using var memory = new ConnectionMemory(MemoryPool, _ => { });
        var answer = PipeWriter.Create(Stream.Null, new(memory));
        answer.Write(new byte[100]);
        memory.AddUntilSent(answer, 8 * KiB);
        Assert.Equal((4 + 8) * KiB, memory.Held);

        answer.Complete();

        Assert.Equal(0, memory.Held);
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

        Assert.StartsWith("larger: it holds 600 KiB", await closed.Task.WaitAsync(Patience.Limit));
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
