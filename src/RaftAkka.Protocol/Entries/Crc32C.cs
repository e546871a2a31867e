using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftAkka.Protocol.Entries;

/// <summary>CRC-32C (Castagnoli, RFC 3720 appendix B.4), with the processor's instruction if available.</summary>
internal static class Crc32C
{
    /// <summary>Computes the checksum of two sequences of bytes, as if they were one.</summary>
    public static uint Compute(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second) =>
        ~Append(Append(~0u, first), second);

    /// <summary>Computes the checksum of a sequence of bytes.</summary>
    public static uint Compute(ReadOnlySpan<byte> bytes) => ~Append(~0u, bytes);

    /// <summary>
    /// Computes the checksum of a sequence from the checksum of its beginning and the remaining bytes. The
    /// checksum of an empty sequence is 0.
    /// </summary>
    public static uint Continue(uint checksum, ReadOnlySpan<byte> next) => ~Append(~checksum, next);

    private static uint Append(uint crc, ReadOnlySpan<byte> bytes)
    {
        // Eight bytes per step. The instruction expects little-endian words. .NET runs on no big-endian
        // server platform, and the golden bytes in the tests would detect one.
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes)) crc = BitOperations.Crc32C(crc, word);
        foreach (var rest in bytes[(bytes.Length & ~7)..]) crc = BitOperations.Crc32C(crc, rest);
        return crc;
    }
}
