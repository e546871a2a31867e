namespace RaftAkka.Persistence.Formats;

/// <summary>
/// Reads what <see cref="Packer"/> wrote. Invalid bytes cause an <see cref="InvalidDataException"/>.
/// </summary>
internal ref struct Unpacker(ReadOnlySpan<byte> bytes)
{
    /// <summary>The bytes that are not read yet.</summary>
    public ReadOnlySpan<byte> Rest { get; private set; } = bytes;

    public readonly bool HasMore => !Rest.IsEmpty;

    /// <summary>Reads a number that is not negative.</summary>
    public long Number(long max = long.MaxValue)
    {
        var value = SignedNumber();
        return value >= 0 && value <= max
            ? value
            : throw new InvalidDataException($"a number or length is {value}; expected 0 to {max}");
    }

    public long SignedNumber()
    {
        var (rest, value) = (0, 0UL);
        for (var shift = 0; shift < 64 && rest < Rest.Length; shift += 7)
        {
            var next = Rest[rest++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next >= 0x80) continue;

            Rest = Rest[rest..];
            return (long)value;
        }

        throw new InvalidDataException("a number is incomplete");
    }

    public ReadOnlySpan<byte> Bytes(int max = int.MaxValue)
    {
        var length = (int)Number(max);
        if (length > Rest.Length)
            throw new InvalidDataException($"a field of {length} bytes ends after {Rest.Length}");

        var field = Rest[..length];
        Rest = Rest[length..];
        return field;
    }

    /// <summary>As <see cref="Bytes"/>, but as a part of the memory that this instance reads.</summary>
    public ReadOnlyMemory<byte> BytesOf(ReadOnlyMemory<byte> whole, int max = int.MaxValue)
    {
        var length = Bytes(max).Length;
        return whole[^(length + Rest.Length)..^Rest.Length];
    }

    /// <summary>As <see cref="Rest"/>, but as a part of the memory that this instance reads.</summary>
    public readonly ReadOnlyMemory<byte> RestOf(ReadOnlyMemory<byte> whole) => whole[^Rest.Length..];

    /// <summary>Whether one of the remaining fields of bytes is this one.</summary>
    public readonly bool Contains(ReadOnlySpan<byte> field)
    {
        for (var rest = this; rest.HasMore;)
            if (rest.Bytes().SequenceEqual(field)) return true;
        return false;
    }

    public string Text() => System.Text.Encoding.UTF8.GetString(Bytes());
}
