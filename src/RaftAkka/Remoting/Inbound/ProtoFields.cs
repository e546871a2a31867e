using System.Buffers.Binary;

namespace RaftAkka.Inbound;

/// <summary>
/// Reads the fields of a protobuf message in place, without copying. It is stricter than protobuf, so that Akka
/// reads what the gate has checked. A field may occur only once, as protobuf merges a second occurrence into the
/// first. A field that is read must have the expected wire type, as protobuf skips one with another wire type.
/// </summary>
internal ref struct ProtoFields(ReadOnlySpan<byte> message)
{
    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int LengthDelimited = 2;
    private const int Fixed32 = 5;

    private ReadOnlySpan<byte> _rest = message;
    private ReadOnlySpan<byte> _bytes;
    private ulong _number;
    private int _wireType;
    private ulong _seen;

    /// <summary>The number of the current field.</summary>
    public int Field { get; private set; }

    /// <summary>The current field with its number, as it is encoded.</summary>
    public ReadOnlySpan<byte> Whole { get; private set; }

    /// <summary>Whether the message is invalid, has a field twice, or has one with another wire type than it was read as.</summary>
    public bool IsMalformed { get; private set; }

    /// <summary>The field that may occur more than once; 0 for none.</summary>
    public int Repeated { get; init; }

    /// <summary>Moves to the next field; false at the end, or if the message is malformed.</summary>
    public bool Next()
    {
        if (IsMalformed || _rest.Length == 0) return false;

        var start = _rest;
        IsMalformed = !TryNext();
        Whole = start[..^_rest.Length];
        return !IsMalformed;
    }

    /// <summary>Reads the current field as an integer of variable length.</summary>
    public ulong ReadVarint() => Expect(Varint) ? _number : 0;

    /// <summary>Reads the current field as an integer of eight bytes.</summary>
    public ulong ReadFixed64() => Expect(Fixed64) ? _number : 0;

    /// <summary>Reads the current field as bytes, a text or a message.</summary>
    public ReadOnlySpan<byte> ReadBytes() => Expect(LengthDelimited) ? _bytes : default;

    private bool Expect(int wireType)
    {
        if (_wireType != wireType) IsMalformed = true;
        return _wireType == wireType;
    }

    private bool TryNext()
    {
        if (!TryVarint(out var tag) || tag > uint.MaxValue || tag >> 3 == 0) return false;

        Field = (int)(tag >> 3);
        if (Field < 64 && Field != Repeated)
        {
            if ((_seen & (1UL << Field)) != 0) return false;
            _seen |= 1UL << Field;
        }

        _wireType = (int)(tag & 7);
        switch (_wireType)
        {
            case Varint:
                return TryVarint(out _number);

            case Fixed64:
                if (_rest.Length < sizeof(ulong)) return false;
                _number = BinaryPrimitives.ReadUInt64LittleEndian(_rest);
                _rest = _rest[sizeof(ulong)..];
                return true;

            case LengthDelimited:
                if (!TryVarint(out var length) || length > (ulong)_rest.Length) return false;
                _bytes = _rest[..(int)length];
                _rest = _rest[(int)length..];
                return true;

            case Fixed32:
                if (_rest.Length < sizeof(uint)) return false;
                _rest = _rest[sizeof(uint)..];
                return true;

            default:
                return false;   // Groups, which Akka.Remote does not use.
        }
    }

    private bool TryVarint(out ulong value)
    {
        value = 0;
        for (var at = 0; at < _rest.Length && at < 10; at++)
        {
            value |= (ulong)(_rest[at] & 0x7f) << (7 * at);
            if (_rest[at] < 0x80)
            {
                _rest = _rest[(at + 1)..];
                return true;
            }
        }

        return false;
    }
}
