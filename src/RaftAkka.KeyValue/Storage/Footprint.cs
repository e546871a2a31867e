using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>What data costs, or a difference of such costs, in bytes.</summary>
/// <remarks>The results of commands depend on these numbers, so a change needs a feature level.</remarks>
/// <param name="Bytes">The size of keys and values.</param>
/// <param name="Memory">An estimate of the memory, which is the same on every server.</param>
/// <param name="Permanent">The part of that memory that ends with no lease.</param>
internal readonly record struct Footprint(long Bytes, long Memory, long Permanent)
{
    // The array's header, the revisions, and a place in a half-full node.
    private const int KeyOverhead = 112;

    // The lease has a copy of the key in a sorted set.
    private const int LeasedKeyOverhead = 80;

    /// <summary>A lease with the longest prefix.</summary>
    public static Footprint OfLease => new(0, 512, 0);

    public static Footprint Of(int keyBytes, int valueBytes, LeaseId lease = default)
    {
        var (bytes, memory) = (keyBytes + valueBytes, KeyOverhead + keyBytes + valueBytes);
        return lease.IsNone ? new(bytes, memory, memory)
            : new(bytes, memory + LeasedKeyOverhead + keyBytes, 0);
    }

    /// <summary>
    /// Whether this growth keeps a memory limit. Leases and their keys may exceed it by a sixteenth, so that
    /// locks work in a full store, and consumers can empty a queue that has filled it.
    /// </summary>
    public bool Fits(long used, long limit) =>
        Memory <= 0 || used + Memory <= limit + (Permanent > 0 ? 0 : limit / 16);

    public static Footprint Of(StoredEntry? found) =>
        found is { } entry ? Of(entry.Key.Length, entry.Value.Length, entry.Version.Lease) : default;

    public static Footprint operator +(Footprint a, Footprint b) =>
        new(a.Bytes + b.Bytes, a.Memory + b.Memory, a.Permanent + b.Permanent);

    public static Footprint operator -(Footprint a, Footprint b) =>
        new(a.Bytes - b.Bytes, a.Memory - b.Memory, a.Permanent - b.Permanent);
}
