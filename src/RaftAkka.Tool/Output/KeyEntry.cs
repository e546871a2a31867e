using RaftAkka.KeyValue.Data;

namespace RaftAkka.Tool.Output;

/// <summary>A key with its value and revisions.</summary>
internal sealed record KeyEntry(
    ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long CreateRevision, long ModRevision, long Version, LeaseId Lease = default)
{
    public static KeyEntry Of(KeyValueEntry entry) =>
        new(entry.Key, entry.Value, entry.CreateRevision, entry.ModRevision, entry.Version, entry.Lease);
}
