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
/// the blocks that Kestrel rents for it, and the streams that may still hold them. Beyond the limit, the
/// connection with the most is closed.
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
        context.Features.GetRequiredFeature<CountingPool>().Add(streams: 1);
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
        private const int BlockBytes = 4 * 1024;

        // Kestrel's objects for one stream of HTTP/2.
        private const int StreamBytes = 6 * 1024;

        private readonly Lock _gate = new();
        private long _rentedBytes;
        private long _streams;
        private long _held;
        private bool _isClosed;

        public long Held => Interlocked.Read(ref _held);

        public bool IsTrusted { get; set; }

        public MemoryPool<byte> MemoryPool => this;

        public override int MaxBufferSize => blocks.MaxBufferSize;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        {
            var block = blocks.Rent(minBufferSize);
            Add(block.Memory.Length);
            return new Block(block, this);
        }

        public void Add(long bytes = 0, int streams = 0)
        {
            long change;
            lock (_gate)
            {
                // Each stream that outlasts its call holds a block, so the others have left.
                _rentedBytes += bytes;
                _streams = Math.Min(_streams + streams, _rentedBytes / BlockBytes);
                var held = _isClosed ? 0 : _rentedBytes + (_streams * StreamBytes);
                change = held - Interlocked.Exchange(ref _held, held);
            }

            all.Add(change);
        }

        protected override void Dispose(bool disposing)
        {
            all._open.TryRemove(this, out _);
            lock (_gate) _isClosed = true;
            Add();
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
