using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Limits the <see cref="ConnectionMemory"/> of all connections: beyond the limit, it closes the one with
/// the most.
/// </summary>
/// <param name="max">The limit for all connections together, in bytes.</param>
/// <param name="warn">Logs why a connection is closed.</param>
internal sealed class ConnectionBuffers(Func<long> max, Action<ConnectionContext, string> warn)
{
    private readonly ConcurrentDictionary<ConnectionMemory, ConnectionContext> _open = new();
    private long _held;

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var blocks = connection.Features.GetRequiredFeature<IMemoryPoolFeature>().MemoryPool;
        using var memory = new ConnectionMemory(blocks, Add);
        connection.Features.Set<IMemoryPoolFeature>(memory);
        connection.Features.Set(memory);
        _open[memory] = connection;
        try
        {
            await next(connection);
        }
        finally
        {
            _open.TryRemove(memory, out _);
        }
    }

    private void Add(long bytes)
    {
        if (Interlocked.Add(ref _held, bytes) <= max() || bytes <= 0) return;

        lock (_open)
            if (Interlocked.Read(ref _held) > max()) CloseLargest();
    }

    private void CloseLargest()
    {
        var guests = _open.Where(one => !one.Key.IsTrusted).ToList();
        var suspects = guests.Sum(one => one.Key.Held) > max() / 8 ? guests : [.. _open];
        if (suspects.Count == 0) return;

        var (memory, connection) = suspects.MaxBy(one => one.Key.Held);
        var reason = $"it holds {memory.Held >> 10} KiB of streams, unread requests and answers, and all "
            + $"connections have reached their limit of {max() >> 20} MiB (raft.etcd.memory-max)";
        _open.TryRemove(memory, out _);
        memory.Dispose();

        // Kestrel holds locks while it rents a block.
        ThreadPool.QueueUserWorkItem(_ =>
        {
            warn(connection, reason);
            connection.Abort();
        });
    }
}
