using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Storage;

/// <summary>Hashes entries. Each field has a length or a fixed size, so different ones never hash alike.</summary>
internal static class StateDigest
{
    /// <summary>The first 32 bits of the hash of all entries at a revision that the store has.</summary>
    public static uint OfEntries(KeyValueState state, long revision)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Append(hash, revision);
        foreach (var entry in state.In(KeyRange.All, revision, backwards: false))
            Append(hash, entry.Key, entry.Value, entry.Version);
        return BinaryPrimitives.ReadUInt32LittleEndian(hash.GetHashAndReset());
    }

    public static void Append(IncrementalHash hash, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, KeyVersion version)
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

    public static void Append(IncrementalHash hash, long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        hash.AppendData(bytes);
    }
}
