using System.Text;
using Google.Protobuf;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Log;
using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using static System.Buffers.Binary.BinaryPrimitives;

namespace RaftAkka.Etcd.Import;

/// <summary>
/// A snapshot of etcd 3.4 to 3.6 that was checked completely, and can be written as a backup. Equal files
/// must give equal backups, because servers that were restored from different ones refuse each other. The
/// history is left out: the first leader after a restore drops it anyway, when it moves the revision ahead.
/// </summary>
internal sealed class EtcdSnapshot
{
    private static readonly Version Newest = new(3, 6);

    // The settings of the new servers name the members.
    private static readonly string[] IgnoredBuckets = ["members", "members_removed"];

    private readonly ImportedKeys _keys;
    private readonly Dictionary<long, CapturedLease> _leases;
    private readonly LogIndex _index;

    /// <param name="file">It must stay open until the backup is written.</param>
    /// <param name="plan">The memory of the servers that will hold the store.</param>
    /// <exception cref="InvalidDataException">The file is damaged. The message is a clause.</exception>
    /// <exception cref="ImportRefusedException">The store could not hold what the file has.</exception>
    public EtcdSnapshot(IDiskFile file, MemoryPlan plan)
    {
        var trees = new BoltTrees(new BoltFile(file));
        if (!trees.Has("key") || !trees.Has("meta"))
            throw new ImportRefusedException(
                "it is a database of bbolt without etcd's buckets. Take a snapshot with 'etcdctl snapshot "
                + "save'.");

        var (meta, obstacles) = (trees.Values("meta"), new Obstacles());
        RefuseNewer(meta.GetValueOrDefault("storageVersion")
            ?? trees.Values("cluster").GetValueOrDefault("clusterVersion"));
        CheckAlarms(trees, obstacles);
        _leases = ImportedLeases.Read(trees, obstacles);
        _keys = new ImportedKeys(trees, memoryMax: plan.Heap / 2);
        _keys.Check(lease => _leases.ContainsKey(lease.Value), obstacles);
        Accounts = ImportedAccounts.Read(trees, obstacles);
        foreach (var bucket in trees.Unread.Except([.. IgnoredBuckets, "cluster"]).ToList())
            if (trees.Rows(bucket).Any())
                obstacles.Add(
                    $"The bucket {Obstacles.Quote(Encoding.Latin1.GetBytes(bucket))} has data that no etcd "
                    + $"up to {Newest} writes. Remove it.");
        obstacles.ThrowIfAny();

        // A compaction can remove the last rows, if they were deletes.
        Revision = Math.Max(
            Math.Max(1, _keys.Revision),
            Math.Max(RevisionOf("scheduledCompactRev"), RevisionOf("finishedCompactRev")));
        TryReadInt64BigEndian(meta.GetValueOrDefault("consistent_index"), out var applied);
        _index = new LogIndex(applied is > 0 and < long.MaxValue / 2 ? applied : 1);
        Memory = _keys.Memory + (Leases * Footprint.OfLease.Memory);
        RefuseLarger(plan);

        long RevisionOf(string name) =>
            meta.TryGetValue(name, out var bytes) ? ImportedKeys.RevisionIn(bytes) : 0;
    }

    public long Revision { get; }

    public int Keys => _keys.Count;

    public int Leases => _leases.Count;

    public Accounts Accounts { get; }

    /// <summary>The size of the store as its limit counts it, in bytes.</summary>
    public long Memory { get; }

    /// <summary>Passes on the bytes of the backup, in order.</summary>
    /// <exception cref="InvalidDataException">The file has changed.</exception>
    public void WriteBackup(Action<ReadOnlySpan<byte>> append)
    {
        // A restore refuses the cluster name of its backup, so this must not be one that a user would choose.
        var head = new SnapshotHead(new EntryId(new Term(1), _index), ReadOnlyMemory<byte>.Empty)
        {
            Label = new StateLabel(StateKind.Store),
        };
        var backup = new SnapshotEncoder(
            new SnapshotFileHeader(new ClusterId("a-snapshot-of-etcd"), new GroupName("raft"), head), append);
        using (var sessions = new SessionTable().Capture())
        using (var section = backup.Begin(SnapshotSection.Sessions))
            sessions.WriteTo(section);
        using (var section = backup.Begin(SnapshotSection.Machine)) WriteStore(section);
        backup.Finish();
    }

    /// <summary>Writes the state of the key-value store.</summary>
    public void WriteStore(Stream destination)
    {
        var empty = new KeyValueState(Revision, Revision, new KeyValueSettings(), new EntryTree(), default);
        empty.OpenForEtcd();
        if (Accounts.CalculateSize() > 0)
            empty.Records = empty.Records.With(AccountChanges.RecordName, Accounts.ToByteArray());
        using var store = new StateSnapshot(empty.Capture(), [.. _leases.Values]);
        store.WriteTo(destination, _keys.Count, _keys.Entries);
    }

    private static void RefuseNewer(byte[]? stored)
    {
        if (stored is null) return;
        if (!Version.TryParse(Encoding.Latin1.GetString(stored), out var version))
            throw BoltFile.Damaged($"it names the version {Obstacles.Quote(stored)}");
        if (new Version(version.Major, version.Minor) > Newest)
            throw new ImportRefusedException(
                $"it is from etcd {version.ToString(2)}, and this program reads those up to {Newest}. "
                + "Downgrade etcd, and take a new snapshot.");
    }

    // NOSPACE is about etcd's quota, and is left behind. The rows have their alarms in their keys.
    private static void CheckAlarms(BoltTrees trees, Obstacles obstacles)
    {
        foreach (var row in trees.Rows("alarm"))
            if (trees.Parse(AlarmMember.Parser, row.Offset - row.Key.Length, row.Key.Length)
                is { Alarm: not AlarmRequest.Types.AlarmType.Nospace } alarm)
                obstacles.Add(
                    $"The member {alarm.MemberID:x} has the alarm "
                    + $"{alarm.Alarm.ToString().ToUpperInvariant()}, so the data may be wrong. Replace that "
                    + "member, and run 'etcdctl alarm disarm'.");
    }

    private void RefuseLarger(MemoryPlan plan)
    {
        if (Memory <= plan.StateBytesMax) return;

        var heap = MemoryPlan.HeapFor(Memory);
        throw new ImportRefusedException(
            $"the store would take {(Memory >> 20) + 1} MiB, and the memory plan gives it "
            + $"{plan.StateBytesMax >> 20} MiB of this process's heap of {plan.Heap >> 20} MiB. Each server "
            + $"needs a heap of more than {heap >> 20} MiB. Run this command with the memory of the servers, "
            + $"or name their heap in hexadecimal bytes, such as DOTNET_GCHeapHardLimit=0x{heap:x} for that "
            + "size.");
    }
}
