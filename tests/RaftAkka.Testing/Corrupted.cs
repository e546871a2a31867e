namespace RaftAkka.Testing;

/// <summary>Damaged copies of some bytes, with one damage each.</summary>
internal static class Corrupted
{
    /// <summary>Every proper prefix.</summary>
    public static IEnumerable<byte[]> CutShort(byte[] bytes) => Enumerable.Range(0, bytes.Length).Select(length => bytes[..length]);

    /// <summary>Each bit flipped.</summary>
    /// <param name="bytes">The intact bytes.</param>
    /// <param name="from">The first byte to damage.</param>
    public static IEnumerable<byte[]> InOneBit(byte[] bytes, int from = 0) =>
        Enumerable.Range(from * 8, (bytes.Length - from) * 8).Select(bit => Flipped(bytes, bit / 8, (byte)(1 << (bit % 8))));

    /// <summary>Each byte with some of its bits flipped.</summary>
    /// <param name="bytes">The intact bytes.</param>
    /// <param name="flips">Which bits, each in turn; by default the lowest, the highest, and all.</param>
    public static IEnumerable<byte[]> InOneByte(byte[] bytes, params byte[] flips) =>
        from at in Enumerable.Range(0, bytes.Length)
        from flip in flips is [] ? [0x01, 0x80, 0xFF] : flips
        select Flipped(bytes, at, flip);

    private static byte[] Flipped(byte[] bytes, int at, byte bits)
    {
        var copy = bytes.ToArray();
        copy[at] ^= bits;
        return copy;
    }
}
