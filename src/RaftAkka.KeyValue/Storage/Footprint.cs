using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>What data costs, or a difference of such costs, in bytes.</summary>
/// <remarks>The results of commands depend on these numbers, so a change needs a feature level.</remarks>
/// <param name="Bytes">The size of keys and values.</param>
/// <param name="Memory">An estimate of the memory, which is the same on every server.</param>
internal readonly record struct Footprint(long Bytes, long Memory)
{
    // The array's header, the revisions, and a place in a half-full node.
    private const int KeyOverhead = 112;

    // The lease has a copy of the key in a sorted set.
    private const int LeasedKeyOverhead = 80;

    /// <summary>A lease with the longest prefix.</summary>
    public static Footprint OfLease => new(0, 512);

    public static Footprint Of(int keyBytes, int valueBytes, LeaseId lease = default) => new(
        keyBytes + valueBytes,
        KeyOverhead + keyBytes + valueBytes + (lease.IsNone ? 0 : LeasedKeyOverhead + keyBytes));

    public static Footprint Of(StoredEntry? found) =>
        found is { } entry ? Of(entry.Key.Length, entry.Value.Length, entry.Version.Lease) : default;

    public static Footprint operator +(Footprint a, Footprint b) =>
        new(a.Bytes + b.Bytes, a.Memory + b.Memory);

    public static Footprint operator -(Footprint a, Footprint b) =>
        new(a.Bytes - b.Bytes, a.Memory - b.Memory);
}
