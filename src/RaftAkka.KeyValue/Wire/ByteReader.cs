using System.Buffers.Binary;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// Reads untrusted bytes. After the first missing or invalid field all further reads return zeros, so that a
/// decoder can read to its end and check once.
/// </summary>
internal ref struct ByteReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;
    private bool _failed;

    /// <summary>Whether all reads succeeded and no bytes are left.</summary>
    public readonly bool EndsHere => !_failed && _rest.IsEmpty;

    public byte U8() => Take(1) is [var value] ? value : (byte)0;

    public ushort U16() =>
        Take(2) is { Length: 2 } taken ? BinaryPrimitives.ReadUInt16LittleEndian(taken) : (ushort)0;

    public uint U32() =>
        Take(4) is { Length: 4 } taken ? BinaryPrimitives.ReadUInt32LittleEndian(taken) : 0;

    public long I64() =>
        Take(8) is { Length: 8 } taken ? BinaryPrimitives.ReadInt64LittleEndian(taken) : 0;

    /// <summary>Reads a Boolean. Only 0 and 1 are valid, so that each content has one encoding.</summary>
    public bool Flag()
    {
        var value = U8();
        if (value > 1) _failed = true;
        return value == 1;
    }

    /// <summary>Reads a byte that is valid up to a maximum.</summary>
    public byte U8(int max)
    {
        var value = U8();
        if (value <= max) return value;

        _failed = true;
        return 0;
    }

    /// <summary>Marks the bytes as invalid.</summary>
    public void Fail() => _failed = true;

    public ReadOnlySpan<byte> Key() => Take(U16());

    public ReadOnlySpan<byte> Value() => Take(U32());

    /// <summary>Reads the u32 length of a list. The list must fit into the remaining bytes, so that it is safe to allocate.</summary>
    public int Count(int max, int bytesEach)
    {
        var count = U32();
        if (count <= Math.Min(max, _rest.Length / bytesEach)) return (int)count;

        _failed = true;
        return 0;
    }

    private ReadOnlySpan<byte> Take(uint length)
    {
        if (_failed || length > _rest.Length)
        {
            _failed = true;
            return default;
        }

        var taken = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return taken;
    }
}
