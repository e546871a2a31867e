using System.Buffers.Binary;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// Reads untrusted bytes. After the first missing or invalid field all further reads return zeros, so that a
/// decoder can read to its end and check once.
/// </summary>
internal ref struct ByteReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;
    private bool _failed;
    private int _longListsLeft = bytes.Length;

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

    /// <summary>Reads the length of a list in a <see cref="TransactionCodec"/> or its result.</summary>
    public int ListLength(int max)
    {
        var first = U8();
        var count = first == byte.MaxValue ? Count(max, bytesEach: 1) : first;

        // Nested lists are allocated together, so they must not all claim the same remaining bytes.
        if (first == byte.MaxValue) _longListsLeft -= count;
        _failed |= count > max || _longListsLeft < 0
            || (count > KeyValueLimits.OperationsMax) != (first == byte.MaxValue);
        return _failed ? 0 : count;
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
