using System.Security.Cryptography;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Storage;
using static RaftAkka.KeyValue.Storage.StateDigest;

namespace RaftAkka.Testing;

/// <summary>Compares stores without the help of their snapshots.</summary>
internal static class StoreDigest
{
    /// <summary>SHA-256 of the revision, all entries, the settings, the history and the leases.</summary>
    public static string Digest(this KeyValueMachine machine)
    {
        var state = machine.State;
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

        using var records = new MemoryStream();
        if (state.Records.Version > 0) state.Records.WriteTo(records);
        hash.AppendData(records.ToArray());
        Append(hash, state.History.Count);
        foreach (var position in state.History.Positions)
        {
            var change = state.History[position];
            Append(hash, change.Revision);
            Append(hash, change.Time);
            Append(hash, change.Deletes ? 1 : 0);
            Append(hash, change.Key, change.ValueBefore, change.VersionBefore);
        }

        foreach (var (lease, remaining) in state.Leases.Capture().OrderBy(one => one.Lease.Id.Value))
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
}
