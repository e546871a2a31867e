using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using RaftAkka.Etcd.Http;
using RaftAkka.Testing;

namespace RaftAkka.Etcd.Tests;

/// <summary>One connection with a limit of 1000 KiB, whose blocks have 4 KiB as in Kestrel.</summary>
public sealed class ConnectionBuffersTests : IMemoryPoolFeature
{
    public MemoryPool<byte> MemoryPool => MemoryPool<byte>.Shared;

    [Fact]
    public async Task Each_unread_small_answer_counts_with_its_stream() =>
        Assert.StartsWith("it holds 1004 KiB", await CloseAsync(answers: 101, blocksOfEach: 1));

    [Fact]
    public async Task The_blocks_of_a_large_answer_share_one_stream() =>
        Assert.StartsWith("it holds 1006 KiB", await CloseAsync(answers: 1, blocksOfEach: 250));

    // Sends and reads many answers, which must leave nothing behind, and then leaves some unread.
    private async Task<string> CloseAsync(int answers, int blocksOfEach)
    {
        var reason = new TaskCompletionSource<string>();
        var buffers = new ConnectionBuffers(() => 1000 << 10, (_, text) => reason.SetResult(text));
        await using var connection = new DefaultConnectionContext();
        connection.Features.Set<IMemoryPoolFeature>(this);
        await buffers.ServeAsync(connection, async _ =>
        {
            for (var read = 0; read < 1000; read++) Answer(connection, 3).ForEach(block => block.Dispose());
            for (var unread = 0; unread < answers; unread++) Answer(connection, blocksOfEach);
            await reason.Task.WaitAsync(Within.Deadline);
        });
        return await reason.Task;
    }

    private static List<IMemoryOwner<byte>> Answer(ConnectionContext connection, int blocks)
    {
        var pool = connection.Features.GetRequiredFeature<IMemoryPoolFeature>().MemoryPool;
        var rented = Enumerable.Range(0, blocks).Select(_ => pool.Rent(4096)).ToList();
        var context = new DefaultHttpContext();
        foreach (var (type, feature) in connection.Features) context.Features[type] = feature;
        ConnectionBuffers.Count(context);
        return rented;
    }
}
