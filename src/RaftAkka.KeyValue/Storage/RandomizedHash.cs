using System.Runtime.InteropServices;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Hashes numbers and keys that clients choose. With the default hash, a client could put all leases into one bucket, and
/// each renewal would then occupy every server for a long time. The hash of strings has a secret seed and is made to withstand that.
/// </summary>
internal sealed class RandomizedHash
    : IEqualityComparer<long>, IEqualityComparer<TimeSpan>, IEqualityComparer<ReadOnlyMemory<byte>>
{
    public static RandomizedHash Instance { get; } = new();

    public bool Equals(long x, long y) => x == y;

    public bool Equals(TimeSpan x, TimeSpan y) => x == y;

    public bool Equals(ReadOnlyMemory<byte> x, ReadOnlyMemory<byte> y) => x.Span.SequenceEqual(y.Span);

    public int GetHashCode(long obj) => string.GetHashCode(MemoryMarshal.Cast<long, char>(new ReadOnlySpan<long>(in obj)));

    public int GetHashCode(TimeSpan obj) => GetHashCode(obj.Ticks);

    // The cast drops an odd last byte.
    public int GetHashCode(ReadOnlyMemory<byte> obj) =>
        string.GetHashCode(MemoryMarshal.Cast<byte, char>(obj.Span))
        + (obj.Length % 2 == 1 ? 1 + obj.Span[^1] : 0);
}
