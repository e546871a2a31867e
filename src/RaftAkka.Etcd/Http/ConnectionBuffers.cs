using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Limits what Kestrel buffers: unread parts of requests, and answers that wait for their client. A small
/// answer stays there after its call has ended, and nothing tells when it leaves. So each connection counts
/// the blocks that Kestrel rents for it, and beyond the limit the connection with the most is closed.
/// </summary>
/// <param name="max">The limit for all connections together, in bytes.</param>
/// <param name="warn">Logs why a connection is closed.</param>
internal sealed class ConnectionBuffers(Func<long> max, Action<ConnectionContext, string> warn)
{
    private readonly ConcurrentDictionary<CountingPool, ConnectionContext> _open = new();
    private long _held;

    /// <summary>Call if a caller has a role. Connections without such a call are closed first.</summary>
    public static void Trust(HttpContext context) =>
        context.Features.GetRequiredFeature<CountingPool>().IsTrusted = true;

    /// <summary>Lets a stream count that no call counts, even if its answer has no body.</summary>
    public static void Count(HttpContext context)
    {
        context.Request.Headers.Clear();
        if (!context.Response.HasStarted) context.Response.BodyWriter.GetMemory();
    }

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var blocks = connection.Features.GetRequiredFeature<IMemoryPoolFeature>().MemoryPool;
        using var pool = new CountingPool(blocks, this);
        connection.Features.Set<IMemoryPoolFeature>(pool);
        connection.Features.Set(pool);
        _open[pool] = connection;
        await next(connection);
    }

    private void Add(long bytes)
    {
        if (Interlocked.Add(ref _held, bytes) <= max() || bytes <= 0) return;

        lock (_open)
        {
            if (Interlocked.Read(ref _held) <= max()) return;

            var guests = _open.Where(one => !one.Key.IsTrusted).ToList();
            var suspects = guests.Sum(one => one.Key.Held) > max() / 8 ? guests : [.. _open];
            if (suspects.Count == 0) return;

            var (pool, connection) = suspects.MaxBy(one => one.Key.Held);
            var reason = $"it holds {pool.Held >> 10} KiB of unread requests and answers, and all "
                + $"connections have reached their limit of {max() >> 20} MiB (raft.etcd.memory-max)";
            pool.Dispose();

            // Kestrel holds locks while it rents a block.
            ThreadPool.QueueUserWorkItem(_ =>
            {
                warn(connection, reason);
                connection.Abort();
            });
        }
    }

    private sealed class CountingPool(MemoryPool<byte> blocks, ConnectionBuffers all)
        : MemoryPool<byte>, IMemoryPoolFeature
    {
        private const long Closed = long.MinValue / 2;

        private long _held;

        public long Held => Math.Max(0, Interlocked.Read(ref _held));

        public bool IsTrusted { get; set; }

        public MemoryPool<byte> MemoryPool => this;

        public override int MaxBufferSize => blocks.MaxBufferSize;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            var block = blocks.Rent(minBufferSize);
            Add(block.Memory.Length);
            return new Block(block, this);
        }

        protected override void Dispose(bool disposing)
        {
            all._open.TryRemove(this, out _);
            if (Interlocked.Exchange(ref _held, Closed) is > 0 and var held) all.Add(-held);
        }

        private void Add(long bytes)
        {
            if (Interlocked.Add(ref _held, bytes) >= 0) all.Add(bytes);
        }

        private sealed class Block(IMemoryOwner<byte> block, CountingPool pool) : IMemoryOwner<byte>
        {
            public Memory<byte> Memory => block.Memory;

            public void Dispose()
            {
                pool.Add(-block.Memory.Length);
                block.Dispose();
            }
        }
    }
}
