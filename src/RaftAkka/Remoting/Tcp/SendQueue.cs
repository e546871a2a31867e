using System.Buffers;
using System.Buffers.Binary;
using RaftAkka.Platform;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// Frames that are waiting to be sent, in chunks from the array pool: an empty queue holds no memory, and a
/// long one no large array. Not thread-safe.
/// </summary>
internal sealed class SendQueue : IBufferWriter<byte>
{
    /// <summary>The size of a full chunk, and the most bytes of one call to the socket.</summary>
    public const int ChunkBytes = 64 * 1024;

    private const int FirstChunkBytes = 4 * 1024;

    private readonly Queue<Chunk> _full = new();
    private byte[] _tail = [];
    private int _tailCount;

    /// <summary>The number of queued bytes.</summary>
    public long Count { get; private set; }

    /// <summary>Adds a frame: its length in four bytes, then its bytes. After an exception, a part may be queued.</summary>
    public void Add(in OutgoingFrame frame, bool littleEndian)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        if (littleEndian) BinaryPrimitives.WriteInt32LittleEndian(length, frame.Length);
        else BinaryPrimitives.WriteInt32BigEndian(length, frame.Length);

        var end = Count + length.Length + frame.Length;
        GrowTailFor(length.Length + frame.Length);
        var writer = new ProtoWriter(this);
        writer.Raw(length);
        frame.WriteTo(ref writer);
        writer.Finish();
        if (Count != end) throw new InvalidOperationException("a frame's size was computed wrongly");
    }

    /// <summary>
    /// Takes the oldest bytes; false if the queue is empty. The caller returns the chunk with <see
    /// cref="Return"/>.
    /// </summary>
    public bool TryTake(out Chunk chunk)
    {
        if (!_full.TryDequeue(out chunk))
        {
            if (_tailCount == 0) return false;

            chunk = new Chunk(_tail, _tailCount);
            (_tail, _tailCount) = ([], 0);
        }

        Count -= chunk.Count;
        return true;
    }

    /// <summary>Returns a chunk to the pool. The caller must not use it any more.</summary>
    public static void Return(Chunk chunk) => BufferPool.Return(chunk.Bytes);

    /// <summary>Discards all queued bytes.</summary>
    public void Clear()
    {
        while (TryTake(out var chunk)) Return(chunk);
        if (_tail.Length > 0) BufferPool.Return(_tail);
        _tail = [];
        _full.TrimExcess();
    }

    private void GrowTailFor(int bytes)
    {
        var wanted = Math.Min(_tailCount + bytes, ChunkBytes);
        if (wanted <= _tail.Length) return;

        var old = _tail;
        _tail = BufferPool.Rent(Math.Min(ChunkBytes, Math.Max(wanted, Math.Max(2 * old.Length, FirstChunkBytes))));
        old.AsSpan(0, _tailCount).CopyTo(_tail);
        if (old.Length > 0) BufferPool.Return(old);
    }

    // For ProtoWriter, which fills each buffer completely and so asks for no size.
    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint) => Free();

    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint) => Free().Span;

    void IBufferWriter<byte>.Advance(int count) => (_tailCount, Count) = (_tailCount + count, Count + count);

    private Memory<byte> Free()
    {
        if (_tailCount < _tail.Length) return _tail.AsMemory(_tailCount);

        if (_tailCount > 0) _full.Enqueue(new Chunk(_tail, _tailCount));
        (_tail, _tailCount) = ([], 0);   // Renting may fail, and the full chunk has only one owner.
        return _tail = BufferPool.Rent(ChunkBytes);
    }

    /// <summary>Bytes of an array from the pool.</summary>
    internal readonly record struct Chunk(byte[] Bytes, int Count);
}
