using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// SHA-256 of the revision, all entries in order, the settings, the history and the leases. Each field has a length or a fixed size,
/// so that different states never hash the same bytes.
/// </summary>
internal static class StateDigest
{
    public static string Of(KeyValueState state)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, state.Revision);
        Append(hash, state.Count);
        foreach (var entry in state.Entries) Append(hash, entry.Key, entry.Value, entry.Version);

        Append(hash, state.CompactedRevision);
        Append(hash, state.Settings.HistoryAge.Ticks);
        Append(hash, state.Settings.HistoryRevisions);
        Append(hash, state.Settings.HistoryBytesMax);
        Append(hash, state.Settings.StoreBytesMax);
        if (state.MemoryLimit > 0) Append(hash, -state.MemoryLimit);
        if (state.Etcd is var (openedAt, compactedAt))
        {
            Append(hash, -openedAt);
            Append(hash, compactedAt);
        }

        Append(hash, state.History.Count);
        foreach (var position in state.History.Positions)
        {
            var change = state.History[position];
            Append(hash, change.Revision);
            Append(hash, change.Time);
            Append(hash, change.Deletes ? 1 : 0);
            Append(hash, change.Key, change.ValueBefore, change.VersionBefore);
        }

        foreach (var (lease, remaining) in state.Leases.Capture().OrderBy(captured => captured.Lease.Id.Value))
        {
            Append(hash, lease.Id.Value);
            Append(hash, lease.TimeToLive.Ticks);
            Append(hash, remaining?.Ticks ?? StateSnapshot.NotStarted);
            Append(hash, lease.KeyCount);
            Append(hash, lease.Prefix.Length);
            hash.AppendData(lease.Prefix);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>The first 32 bits of the hash of all entries at a revision that the store has.</summary>
    public static uint OfEntries(KeyValueState state, long revision)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, revision);
        foreach (var entry in state.In(KeyRange.All, revision, backwards: false))
            Append(hash, entry.Key, entry.Value, entry.Version);
        return BinaryPrimitives.ReadUInt32LittleEndian(hash.GetHashAndReset());
    }

    private static void Append(IncrementalHash hash, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, KeyVersion version)
    {
        Append(hash, key.Length);
        hash.AppendData(key);
        Append(hash, value.Length);
        hash.AppendData(value);
        Append(hash, version.CreateRevision);
        Append(hash, version.ModRevision);
        Append(hash, version.EncodedVersion);
        if (!version.Lease.IsNone) Append(hash, version.Lease.Value);
    }

    private static void Append(IncrementalHash hash, long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        hash.AppendData(bytes);
    }
}
