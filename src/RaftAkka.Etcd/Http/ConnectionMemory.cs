using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// What Kestrel holds for one connection, beyond what its calls count: the blocks that it rents for unread
/// requests and answers, and the <see cref="StreamCharges"/>. Thread-safe.
/// </summary>
/// <param name="blocks">Kestrel's pool.</param>
/// <param name="changed">Gets each change of <see cref="Held"/>.</param>
internal sealed class ConnectionMemory(MemoryPool<byte> blocks, Action<long> changed)
    : MemoryPool<byte>, IMemoryPoolFeature
{
    private readonly Lock _gate = new();
    private long _held;
    private bool _isClosed;

    public long Held => Interlocked.Read(ref _held);

    /// <summary>Whether a caller has shown a role. Other connections are closed first.</summary>
    public bool IsTrusted { get; set; }

    public MemoryPool<byte> MemoryPool => this;

    public override int MaxBufferSize => blocks.MaxBufferSize;

    /// <summary>Adds bytes until Kestrel returns the block that holds the end of a whole answer.</summary>
    public void AddUntilSent(PipeWriter answer, long bytes)
    {
        // The memory for a further write is in the answer's last block, which an empty answer gets here.
        if (!MemoryMarshal.TryGetMemoryManager<byte, Block>(answer.GetMemory(), out var block)) return;

        block.ExtraBytes = bytes;
        Add(bytes);
    }

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        var block = blocks.Rent(minBufferSize);
        Add(block.Memory.Length);
        return new Block(block, this);
    }

    public void Add(long bytes)
    {
        lock (_gate)
        {
            if (_isClosed) return;
            _held += bytes;
        }

        changed(bytes);
    }

    /// <summary>From now on, the connection counts as nothing.</summary>
    protected override void Dispose(bool disposing)
    {
        lock (_gate) _isClosed = true;
        changed(-Interlocked.Exchange(ref _held, 0));
    }

    private sealed class Block(IMemoryOwner<byte> block, ConnectionMemory memory) : MemoryManager<byte>
    {
        private readonly Memory<byte> _bytes = block.Memory;

        public long ExtraBytes { get; set; }

        public override Span<byte> GetSpan() => _bytes.Span;

        public override MemoryHandle Pin(int elementIndex = 0) => _bytes[elementIndex..].Pin();

        // The handle belongs to the rented block, which unpins itself.
        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            memory.Add(-_bytes.Length - ExtraBytes);
            block.Dispose();
        }
    }
}
