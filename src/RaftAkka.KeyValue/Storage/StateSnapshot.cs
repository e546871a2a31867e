using System.Buffers.Binary;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The format of the store in a snapshot. Equal stores have equal bytes. All numbers are little-endian:
/// <code>
/// offset  0  u8   version of this format, 6
///         1  i64  revision of the store
///         9  u32  number of entries
///        13  i64  earliest revision that can be read
///        21  i64  setting: history age in ticks of 100 ns
///        29  i64  setting: history revisions
///        37  i64  setting: history bytes
///        45  i64  setting: store bytes
///        53  i64  memory limit, or 0
///        61  i64  revision at the first command by etcd's rules
///        69  i64  revision of the last compaction by etcd's rules, or -1
///        77  the records, as in <see cref="RecordTable"/>, and the last <see cref="Refusal"/>
///            u32  number of leases; for each, sorted by their ids:
///                 i64  id
///                 i64  time to live in ticks of 100 ns
///                 i64  remaining time in ticks of 100 ns; the largest i64 if the next clock tick starts it
///                 u16  length of the key prefix
///                      key prefix
///            the entries, sorted by the bytes of their keys:
///                 i64  revision that created it
///                 i64  revision that last changed it
///                 i64  version, negated if the key has a lease
///                 u16  length of the key
///                 u32  length of the value
///                 i64  lease, only if the key has one
///                      key
///                      value
///            u32  number of changes in the history; for each, oldest first:
///                 i64  revision
///                 i64  time in ticks of 100 ns
///                 u8   whether it deleted the key: 0 or 1
///                      the entry before the change, as above; with zeros and without a value if the key did not exist
/// </code>
/// Earlier versions are still read. Version 5 has no records and no refusal.
/// Version 4 lacks the two numbers for etcd, and has no long keys. Version 3 has no memory limit,
/// and version 2 no leases either. Version 1 also ends its head at offset 13 and has no history. A store writes the earliest
/// version from 2 on that holds its state, so that older servers can install its snapshots during an upgrade.
/// </summary>
internal sealed class StateSnapshot(KeyValueState state, CapturedLease[] leases) : ISnapshotSource
{
    public const byte FormatVersion = 6;
    public const byte VersionWithoutRecords = 5;
    public const byte VersionWithoutEtcd = 4;
    public const byte VersionWithoutMemoryLimit = 3;
    public const byte VersionWithoutLeases = 2;
    public const int FirstHeadBytes = 13;
    public const int HeadBytes = 53;
    public const int EntryHeadBytes = 30;
    public const int ChangeHeadBytes = 17;
    public const int LeaseHeadBytes = 26;
    public const long NotStarted = long.MaxValue;

    /// <inheritdoc/>
    public void WriteTo(Stream destination) => WriteTo(destination, state.Count, state.Entries);

    /// <summary>Writes sorted entries in place of the state's own, so that they need not all be in memory.</summary>
    public void WriteTo(Stream destination, int count, IEnumerable<StoredEntry> entries)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        var version = head[0] = state.Records.Version > 0 ? FormatVersion
            : state.Etcd is not null ? VersionWithoutRecords
            : state.MemoryLimit > 0 ? VersionWithoutEtcd
            : leases.Length > 0 || HistoryHasLeases() ? VersionWithoutMemoryLimit
            : VersionWithoutLeases;
        BinaryPrimitives.WriteInt64LittleEndian(head[1..], state.Revision);
        BinaryPrimitives.WriteInt32LittleEndian(head[9..], count);
        BinaryPrimitives.WriteInt64LittleEndian(head[13..], state.CompactedRevision);
        BinaryPrimitives.WriteInt64LittleEndian(head[21..], state.Settings.HistoryAge.Ticks);
        BinaryPrimitives.WriteInt64LittleEndian(head[29..], state.Settings.HistoryRevisions);
        BinaryPrimitives.WriteInt64LittleEndian(head[37..], state.Settings.HistoryBytesMax);
        BinaryPrimitives.WriteInt64LittleEndian(head[45..], state.Settings.StoreBytesMax);
        destination.Write(head);
        BinaryPrimitives.WriteInt64LittleEndian(head, state.MemoryLimit);
        if (version > VersionWithoutMemoryLimit) destination.Write(head[..sizeof(long)]);
        if (state.Etcd is var (openedAt, compactedAt))
        {
            BinaryPrimitives.WriteInt64LittleEndian(head, openedAt);
            BinaryPrimitives.WriteInt64LittleEndian(head[8..], compactedAt);
            destination.Write(head[..(2 * sizeof(long))]);
        }

        if (version > VersionWithoutRecords) state.Records.WriteTo(destination);
        if (version > VersionWithoutRecords) Refusal.Write(destination, state.Refused);
        if (version > VersionWithoutLeases) WriteLeases(destination);
        foreach (var entry in entries) Write(destination, entry.Key, entry.Value, entry.Version);

        BinaryPrimitives.WriteInt32LittleEndian(head, state.History.Count);
        destination.Write(head[..sizeof(int)]);
        foreach (var position in state.History.Positions)
        {
            var change = state.History[position];
            BinaryPrimitives.WriteInt64LittleEndian(head, change.Revision);
            BinaryPrimitives.WriteInt64LittleEndian(head[8..], change.Time);
            head[16] = change.Deletes ? (byte)1 : (byte)0;
            destination.Write(head[..ChangeHeadBytes]);
            Write(destination, change.Key, change.ValueBefore, change.VersionBefore);
        }

        state.Claim!.ThrowIfEnded();
    }

    /// <inheritdoc/>
    public void Dispose() => state.Claim!.Dispose();

    private bool HistoryHasLeases()
    {
        foreach (var position in state.History.Positions)
            if (!state.History[position].VersionBefore.Lease.IsNone) return true;
        return false;
    }

    private void WriteLeases(Stream destination)
    {
        Span<byte> head = stackalloc byte[LeaseHeadBytes];
        BinaryPrimitives.WriteInt32LittleEndian(head, leases.Length);
        destination.Write(head[..sizeof(int)]);
        foreach (var (lease, remaining) in leases.OrderBy(captured => captured.Lease.Id.Value))
        {
            BinaryPrimitives.WriteInt64LittleEndian(head, lease.Id.Value);
            BinaryPrimitives.WriteInt64LittleEndian(head[8..], lease.TimeToLive.Ticks);
            BinaryPrimitives.WriteInt64LittleEndian(head[16..], remaining?.Ticks ?? NotStarted);
            BinaryPrimitives.WriteUInt16LittleEndian(head[24..], (ushort)lease.Prefix.Length);
            destination.Write(head);
            destination.Write(lease.Prefix);
        }
    }

    private static void Write(Stream destination, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, KeyVersion version)
    {
        Span<byte> head = stackalloc byte[EntryHeadBytes + sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(head, version.CreateRevision);
        BinaryPrimitives.WriteInt64LittleEndian(head[8..], version.ModRevision);
        BinaryPrimitives.WriteInt64LittleEndian(head[16..], version.EncodedVersion);
        BinaryPrimitives.WriteUInt16LittleEndian(head[24..], (ushort)key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(head[26..], value.Length);
        BinaryPrimitives.WriteInt64LittleEndian(head[EntryHeadBytes..], version.Lease.Value);
        destination.Write(version.Lease.IsNone ? head[..EntryHeadBytes] : head);
        destination.Write(key);
        destination.Write(value);
    }
}
