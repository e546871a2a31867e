using System.Buffers.Binary;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The bytes by which servers compare their stores: revision, settings, records, leases, and every key with
/// its value.
/// The history is left out: a snapshot of format 1 has none, so correct servers can differ in it.
/// </summary>
internal sealed class CanonicalState(KeyValueState state, CapturedLease[] leases) : ISnapshotSource
{
    /// <summary>Changes with every release that writes other bytes for the same store.</summary>
    public const string Format = "key-value/1";

    public void WriteTo(Stream destination)
    {
        var settings = state.Settings;
        Write(destination, state.Revision, state.Count, state.Bytes, leases.Length, settings.StoreBytesMax);
        Write(destination, settings.HistoryAge.Ticks, settings.HistoryRevisions, settings.HistoryBytesMax);
        Write(destination, state.MemoryLimit);
        if (state.Etcd is var (openedAt, compactedAt)) Write(destination, openedAt, compactedAt);
        if (state.Records.Version > 0) state.Records.WriteTo(destination);
        foreach (var (lease, remaining) in leases.OrderBy(captured => captured.Lease.Id.Value))
        {
            var left = remaining?.Ticks ?? StateSnapshot.NotStarted;
            Write(destination, lease.Id.Value, lease.TimeToLive.Ticks, left, lease.Prefix.Length);
            destination.Write(lease.Prefix);
        }

        foreach (var entry in state.Entries)
        {
            var (its, lengths) = (entry.Version, ((long)entry.Key.Length << 32) + entry.Value.Length);
            Write(destination, its.CreateRevision, its.ModRevision, its.Version, its.Lease.Value, lengths);
            destination.Write(entry.Key);
            destination.Write(entry.Value);
        }

        state.Claim!.ThrowIfEnded();
    }

    public void Dispose() => state.Claim!.Dispose();

    public static void Write(Stream destination, params ReadOnlySpan<long> numbers)
    {
        Span<byte> bytes = stackalloc byte[numbers.Length * sizeof(long)];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt64LittleEndian(bytes[(i * sizeof(long))..], numbers[i]);
        destination.Write(bytes);
    }
}
