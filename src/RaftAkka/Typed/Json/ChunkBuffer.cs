using System.Buffers;
using System.IO.Pipelines;

namespace RaftAkka.Typed.Json;

/// <summary>Bytes in memory, without the copies and the limit of one growing array.</summary>
internal sealed class ChunkBuffer : Stream, IBufferWriter<byte>
{
    private const int ChunkBytesMin = 256;
    private const int ChunkBytesMax = 1024 * 1024;

    private Chunk? _first;
    private Chunk? _last;
    private Memory<byte> _free;

    /// <summary>Shortens each part that a JSON writer delivers, which consists of whole tokens.</summary>
    public Func<Span<byte>, int>? Filter { get; init; }

    public ReadOnlySequence<byte> Bytes =>
        _last is null ? default : new(_first!, 0, _last, _last.Memory.Length);

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => Bytes.Length;

    public override long Position { get => Length; set => throw new NotSupportedException(); }

    public static ReadOnlySequence<byte> ReadAll(Stream source)
    {
        var buffer = new ChunkBuffer();
        while (source.Read(buffer.GetSpan()) is > 0 and var count) buffer.Advance(count);
        return buffer.Bytes;
    }

    public static Stream Open(ReadOnlySequence<byte> bytes) => PipeReader.Create(bytes).AsStream();

    public static void Copy(ReadOnlySequence<byte> bytes, Stream destination)
    {
        foreach (var part in bytes) destination.Write(part.Span);
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_free.Length >= Math.Max(sizeHint, 1)) return _free;

        var bytes = new byte[Math.Max(sizeHint, Math.Clamp(Length, ChunkBytesMin, ChunkBytesMax))];
        _last = new Chunk(bytes, _last);
        _first ??= _last;
        return _free = bytes;
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Advance(int count)
    {
        count = Filter?.Invoke(_free.Span[..count]) ?? count;
        _last?.Grow(count);
        _free = _free[count..];
    }

    public override void Write(ReadOnlySpan<byte> buffer) => BuffersExtensions.Write(this, buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private sealed class Chunk : ReadOnlySequenceSegment<byte>
    {
        private readonly byte[] _bytes;

        public Chunk(byte[] bytes, Chunk? previous)
        {
            _bytes = bytes;
            if (previous is null) return;

            RunningIndex = previous.RunningIndex + previous.Memory.Length;
            previous.Next = this;
        }

        public void Grow(int count) => Memory = _bytes.AsMemory(0, Memory.Length + count);
    }
}
