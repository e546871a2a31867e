using System.Buffers;
using Microsoft.AspNetCore.Connections.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// What Kestrel holds for one connection, beyond what its calls count: the blocks that it rents for unread
/// requests and answers, and the streams without a running call. Thread-safe.
/// </summary>
/// <param name="blocks">Kestrel's pool.</param>
/// <param name="changed">Gets each change of <see cref="Held"/>, except from <see cref="Recount"/>.</param>
internal sealed class ConnectionMemory(MemoryPool<byte> blocks, Action<long> changed)
    : MemoryPool<byte>, IMemoryPoolFeature
{
    public const int HeaderBytesMax = 32 * 1024;

    // Kestrel's objects for one stream, without the texts of its request.
    private const int StreamBytes = 6 * 1024;

    // Kestrel reads up to twice its limit before it refuses headers, and keeps them in UTF-16.
    private const int UnseenHeadBytes = 4 * HeaderBytesMax;

    private readonly Lock _gate = new();
    private long _held;
    private long _rentedBytes;
    private long _streamBytes;
    private long _headBytesMax;
    private long _unseenRequests;
    private int _calls;
    private bool _isClosed;

    public long Held => Interlocked.Read(ref _held);

    /// <summary>Whether a caller has shown a role. Other connections are closed first.</summary>
    public bool IsTrusted { get; set; }

    /// <summary>Counts the connection's streams; null without HTTP/2.</summary>
    public Func<(int Open, int Pooled)>? Streams { get; set; }

    public MemoryPool<byte> MemoryPool => this;

    public override int MaxBufferSize => blocks.MaxBufferSize;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        var block = blocks.Rent(minBufferSize);
        AddRented(block.Memory.Length);
        return new Block(block, this);
    }

    /// <summary>Kestrel gets the headers of a request. If it refuses them, the endpoint never does.</summary>
    public void OnHeaders() => Interlocked.Increment(ref _unseenRequests);

    /// <summary>The endpoint gets a request, whose path and headers take so many bytes.</summary>
    public void OnRequest(long headBytes)
    {
        Interlocked.Decrement(ref _unseenRequests);
        lock (_gate) _headBytesMax = Math.Max(_headBytesMax, headBytes);
    }

    /// <summary>A call begins to count its own stream.</summary>
    public void OnCallBegun() => Interlocked.Increment(ref _calls);

    public void OnCallEnded()
    {
        Interlocked.Decrement(ref _calls);
        Update();
    }

    /// <summary>Counts the streams again, and reports the change.</summary>
    public void Update() => changed(Recount());

    /// <summary>Counts the streams again, and returns the change.</summary>
    public long Recount()
    {
        lock (_gate)
        {
            var (open, pooled) = Streams?.Invoke() ?? default;
            var withoutCall = Math.Max(0, open - Volatile.Read(ref _calls)) + pooled;

            // Nothing tells which requests these streams had, so the connection's largest ones count.
            var unseen = Math.Clamp(Interlocked.Read(ref _unseenRequests), 0, withoutCall);
            _streamBytes = (withoutCall * (StreamBytes + _headBytesMax)) + (unseen * UnseenHeadBytes);
            return Sum();
        }
    }

    /// <summary>From now on, the connection counts as nothing.</summary>
    protected override void Dispose(bool disposing)
    {
        lock (_gate) _isClosed = true;
        AddRented(0);
    }

    private void AddRented(long bytes)
    {
        long change;
        lock (_gate)
        {
            _rentedBytes += bytes;
            change = Sum();
        }

        changed(change);
    }

    // Sets Held, and returns its change.
    private long Sum()
    {
        var held = _isClosed ? 0 : _rentedBytes + _streamBytes;
        return held - Interlocked.Exchange(ref _held, held);
    }

    private sealed class Block(IMemoryOwner<byte> block, ConnectionMemory memory) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => block.Memory;

        public void Dispose()
        {
            memory.AddRented(-block.Memory.Length);
            block.Dispose();
        }
    }
}
