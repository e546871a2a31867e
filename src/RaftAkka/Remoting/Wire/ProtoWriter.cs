using System.Buffers;
using System.Numerics;
using System.Text;

namespace RaftAkka.Wire;

/// <summary>
/// Writes the protobuf fields of a large message into a buffer of a calculated size, or into a series of
/// buffers. Like the generated code, it omits fields with their default value, and writes them in the order of
/// their numbers.
/// </summary>
internal ref struct ProtoWriter(Span<byte> destination)
{
    private const int VarintBytesMax = 10;

    private readonly IBufferWriter<byte>? _buffers;
    private Span<byte> _rest = destination;
    private int _bufferLength;

    public ProtoWriter(IBufferWriter<byte> buffers)
        : this(Span<byte>.Empty) => _buffers = buffers;

    /// <summary>Allocates the buffer of a message, in its exact size as Akka requires.</summary>
    /// <exception cref="WireFormatException">The message is too large for a frame.</exception>
    public static byte[] Allocate(string manifest, long size) =>
        size <= WireLimits.MessageBytesMax
            ? GC.AllocateUninitializedArray<byte>((int)size)
            : throw new WireFormatException(
                manifest, $"it has {size} bytes; the maximum is {WireLimits.MessageBytesMax}");

    public static int VarintBytes(ulong value) => (BitOperations.Log2(value | 1) + 7) / 7;

    public static int NumberFieldBytes(long value) => value == 0 ? 0 : 1 + VarintBytes((ulong)value);

    /// <summary>For a field above 15, whose tag takes more than the one byte that the others count.</summary>
    public static int NumberFieldBytes(int field, long value) =>
        value == 0 ? 0 : VarintBytes((ulong)field << 3) + VarintBytes((ulong)value);

    public static int BytesFieldBytes(int length) => length == 0 ? 0 : NestedFieldBytes(length);

    public static int TextFieldBytes(string text) => BytesFieldBytes(Encoding.UTF8.GetByteCount(text));

    /// <summary>Unlike other fields, a nested message is written even if it is empty.</summary>
    public static int NestedFieldBytes(int length) => 1 + VarintBytes((uint)length) + length;

    public void NumberField(int field, long value)
    {
        if (value == 0) return;
        Tag(field, ProtoReader.Varint);
        Varint((ulong)value);
    }

    public void TextField(int field, string text)
    {
        if (text.Length == 0) return;
        var length = Encoding.UTF8.GetByteCount(text);
        StartBytes(field, length);
        if (length > _rest.Length) Raw(Encoding.UTF8.GetBytes(text));
        else _rest = _rest[Encoding.UTF8.GetBytes(text, _rest)..];
    }

    public void BytesField(int field, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return;
        StartBytes(field, bytes.Length);
        Raw(bytes);
    }

    /// <summary>Starts a field with bytes or a nested message, whose content the caller writes next.</summary>
    public void StartBytes(int field, int length)
    {
        Tag(field, ProtoReader.Bytes);
        Varint((uint)length);
    }

    /// <summary>Writes bytes that are already encoded.</summary>
    public void Raw(scoped ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > _rest.Length)
        {
            if (_buffers is null) throw WrongSize();

            bytes[.._rest.Length].CopyTo(_rest);
            bytes = bytes[_rest.Length..];
            _buffers.Advance(_bufferLength);
            _rest = _buffers.GetSpan();
            _bufferLength = _rest.Length;
        }

        bytes.CopyTo(_rest);
        _rest = _rest[bytes.Length..];
    }

    /// <summary>Call once, at the end. A single buffer is not zeroed, so it must be filled completely.</summary>
    public readonly void Finish()
    {
        if (_buffers is not null) _buffers.Advance(_bufferLength - _rest.Length);
        else if (!_rest.IsEmpty) throw WrongSize();
    }

    private static InvalidOperationException WrongSize() => new("a message's size was computed wrongly");

    private static int WriteVarint(Span<byte> to, ulong value)
    {
        var at = 0;
        for (; value >= 0x80; value >>= 7) to[at++] = (byte)(value | 0x80);
        to[at++] = (byte)value;
        return at;
    }

    private void Tag(int field, int wireType) => Varint((uint)(field << 3 | wireType));

    private void Varint(ulong value)
    {
        if (_rest.Length >= VarintBytesMax) _rest = _rest[WriteVarint(_rest, value)..];
        else VarintNearEnd(value);
    }

    private void VarintNearEnd(ulong value)
    {
        Span<byte> bytes = stackalloc byte[VarintBytesMax];
        Raw(bytes[..WriteVarint(bytes, value)]);
    }
}
