using System.Buffers.Binary;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// Writes into an array whose size the caller has calculated. <see cref="Done"/> verifies the size.
/// </summary>
internal ref struct ByteWriter
{
    private readonly byte[]? _array;
    private readonly Span<byte> _bytes;
    private int _at;

    public ByteWriter(int length) => _bytes = _array = GC.AllocateUninitializedArray<byte>(length);

    /// <summary>Writes into the caller's buffer, and has no array for <see cref="Done"/>.</summary>
    public ByteWriter(Span<byte> buffer) => _bytes = buffer;

    public void U8(byte value) => Next(1)[0] = value;

    public void U16(int value) => BinaryPrimitives.WriteUInt16LittleEndian(Next(2), (ushort)value);

    public void U32(int value) => BinaryPrimitives.WriteInt32LittleEndian(Next(4), value);

    public void I64(long value) => BinaryPrimitives.WriteInt64LittleEndian(Next(8), value);

    public void Flag(bool value) => U8(value ? (byte)1 : (byte)0);

    public void Key(scoped ReadOnlySpan<byte> key)
    {
        U16(key.Length);
        key.CopyTo(Next(key.Length));
    }

    public void Value(scoped ReadOnlySpan<byte> value)
    {
        U32(value.Length);
        value.CopyTo(Next(value.Length));
    }

    /// <summary>Writes bytes that are already encoded.</summary>
    public void Encoded(scoped ReadOnlySpan<byte> bytes) => bytes.CopyTo(Next(bytes.Length));

    public readonly byte[] Done() =>
        _at == _bytes.Length
            ? _array!
            : throw new InvalidOperationException($"Wrote {_at} of {_bytes.Length} calculated bytes.");

    private Span<byte> Next(int count)
    {
        var span = _bytes.Slice(_at, count);
        _at += count;
        return span;
    }
}
