using System.Buffers;
using System.Buffers.Binary;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>Writes the same fields as <see cref="ByteWriter"/>, if their size is not known beforehand.</summary>
internal sealed class GrowingWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public int Length => _bytes.WrittenCount;

    /// <summary>Makes room at once, which leaves less garbage than doubling.</summary>
    public void Reserve(int bytes) => _bytes.GetSpan(bytes);

    public void U8(byte value) => _bytes.Write([value]);

    public void U32(int value)
    {
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.GetSpan(sizeof(int)), value);
        _bytes.Advance(sizeof(int));
    }

    public void I64(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_bytes.GetSpan(sizeof(long)), value);
        _bytes.Advance(sizeof(long));
    }

    /// <summary>Writes what <see cref="ByteReader.ListLength"/> reads.</summary>
    public void ListLength(int count)
    {
        U8(count > KeyValueLimits.OperationsMax ? byte.MaxValue : (byte)count);
        if (count > KeyValueLimits.OperationsMax) U32(count);
    }

    public void Flag(bool value) => U8(value ? (byte)1 : (byte)0);

    public void Key(ReadOnlySpan<byte> key)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(_bytes.GetSpan(sizeof(ushort)), (ushort)key.Length);
        _bytes.Advance(sizeof(ushort));
        _bytes.Write(key);
    }

    public void Value(ReadOnlySpan<byte> value)
    {
        U32(value.Length);
        _bytes.Write(value);
    }

    public byte[] Done() => _bytes.WrittenSpan.ToArray();
}
