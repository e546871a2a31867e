using System.Buffers.Binary;
using System.Text;
using RaftAkka.Etcd.Import;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Log;
using RaftAkka.Memory;
using static RaftAkka.Testing.EtcdSnapshots;

namespace RaftAkka.Tool.Tests;

/// <summary>What <c>restore</c> says about snapshots of real etcds, whole and damaged.</summary>
public sealed class EtcdSnapshotTests : IDisposable
{
    private const int PageBytes = 4096;

    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;

    private string Snapshot => Path.Combine(_folder, "etcd.db");

    private string Data => Path.Combine(_folder, "n1");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("empty", "keys 0, leases 0, users 0, roles 0, authentication off")]
    [InlineData("compacted", "keys 1, leases 0, users 0, roles 0, authentication off")]
    [InlineData("bumped", "keys 0, leases 0, users 0, roles 0, authentication off")]
    [InlineData("3.6", "keys 59, leases 4, users 4, roles 1, authentication on")]
    public void A_restore_says_what_it_has_carried(string name, string facts)
    {
        var called = Restore(Read($"{name}.db"));

        Assert.Equal(0, called.Status);
        Assert.StartsWith($"etcd's snapshot: revision {RevisionOf(name)}, {facts}; the store", called.Error);
    }

    [Fact]
    public void A_lease_keeps_the_remaining_time_of_its_checkpoint()
    {
        using var store = new MemoryStream();

        Open(Read("3.5.db"), MemoryPlan.Process, snapshot => snapshot.WriteStore(store));

        store.Position = 0;
        var leases = SnapshotReader.Read(store).Leases;
        Assert.InRange(leases.InfoOf(leases.Find(new(7))!).Remaining.TotalSeconds, 3290, 3301);
    }

    [Fact]
    public void All_that_a_store_cannot_hold_is_refused_by_name()
    {
        var lines = Refusal(Read("unfit.db"), status: 2).Split('\n');

        string[] expected =
        [
            "- The member a has the alarm CORRUPT",
            "- The lease 00000000000000ff lives for 31622400 s",
            $"- The key '{new string('k', 100)}...' has 61441 bytes",
            "- The value of 'large' has 2097153 bytes",
            @"- The name of the role 'latin\xe9' is not",
            @"- The role 'odd' has an invalid permission, from '' to '\x00'",
            "- The role 'odd' has an invalid permission, from 'b' to 'a'",
            "- The password of the user 'costly' has no bcrypt hash with a cost of 4 to 15",
        ];
        Assert.Equal(expected.Length, lines[1..^1].Length);
        Assert.All(expected.Zip(lines[1..]), line => Assert.Contains(line.First, line.Second));
    }

    [Theory]
    [InlineData("3.6.0", "3.7.0", "it is from etcd 3.7, and this program reads those up to 3.6")]
    [InlineData("authUsers", "authUsert", "The bucket 'authUsert' has data that no etcd up to 3.6 writes")]
    [InlineData("\b\a\u0010\u0090", "\b\u0006\u0010\u0090", "'app/lock/7' has the lease 0000000000000007")]
    [InlineData("\u001a\u0003app", "\u001a\u0003apq", "The user 'app' has the role 'apq', which is missing")]
    [InlineData("meta", "metb", "it is a database of bbolt without etcd's buckets")]
    public void What_no_known_etcd_writes_is_refused(string old, string replacement, string reason)
    {
        var text = Encoding.Latin1.GetString(Database("3.6"))
            .Replace(old, replacement, StringComparison.Ordinal);

        Assert.Contains(reason, Refusal(WithHash(Encoding.Latin1.GetBytes(text)), status: 2));
    }

    [Fact]
    public void A_copy_of_the_database_without_a_hash_is_refused() =>
        Assert.Contains("Take a snapshot with 'etcdctl snapshot save'", Refusal(Database("3.4"), status: 2));

    [Theory]
    [InlineData(50, "it ends after 50 bytes, within a page")]
    [InlineData(3 * PageBytes, "it ends after 12288 bytes, but has")]
    [InlineData(-1, "are not whole pages and a hash")]
    public void A_cut_file_is_damaged(int end, string problem) =>
        Assert.Contains(problem, Refusal(Read("3.4.db")[..(end < 0 ? ^-end : end)], status: 1));

    [Theory]
    [InlineData(33, "the page at byte 0 has a wrong checksum")]
    [InlineData(5 * PageBytes, "it does not have the SHA-256 hash with which it ends")]
    public void A_changed_bit_is_damage(int offset, string problem)
    {
        var snapshot = Read("3.4.db");
        snapshot[offset] ^= 1;

        Assert.Contains($"is damaged: {problem}. Nothing was changed.", Refusal(snapshot, status: 1));
    }

    [Fact]
    public void A_tree_that_leads_back_to_its_root_is_damaged_although_its_hash_is_right()
    {
        const int Kind = 8, FirstChild = 24;
        var database = Database("3.4");
        foreach (var page in Enumerable.Range(0, database.Length / PageBytes))
            if (database.AsSpan(page * PageBytes) is var bytes && bytes[Kind..] is [1, 0, ..])
                BinaryPrimitives.WriteInt64LittleEndian(bytes[FirstChild..], page);

        Assert.Matches(@"it refers to page \d+ twice", Refusal(WithHash(database), status: 1));
    }

    [Theory]
    [InlineData(4 << 20, "this process's heap of 4 MiB. Each server needs a heap of more than 8 MiB")]
    [InlineData(4 << 10, "keys already need more than 0 MiB without their values")]
    public void A_store_that_would_not_fit_into_the_memory_is_refused(long heap, string reason)
    {
        var refused = Assert.Throws<ImportRefusedException>(() => Open(Read("3.4.db"), new(heap), _ => { }));

        Assert.Contains(reason, refused.Message);
    }

    [Theory, InlineData(1), InlineData(20 << 20), InlineData((300 << 20) + 1)]
    public void The_advised_heap_is_just_enough(long store)
    {
        var heap = MemoryPlan.HeapFor(store);

        Assert.InRange(store, new MemoryPlan(heap - 1).StateBytesMax + 1, new MemoryPlan(heap).StateBytesMax);
    }

    private void Open(byte[] snapshot, MemoryPlan plan, Action<EtcdSnapshot> use)
    {
        File.WriteAllBytes(Snapshot, snapshot);
        using var folder = ReadOnlyDisk.Unlocked(_folder);
        using var file = folder.Open("etcd.db");
        use(new EtcdSnapshot(file, plan));
    }

    private Called Restore(byte[] snapshot)
    {
        File.WriteAllBytes(Snapshot, snapshot);
        return new Calling().With("restore", Snapshot, "--data", Data, "--cluster", "new", "--id", "n1");
    }

    private string Refusal(byte[] snapshot, int status)
    {
        var called = Restore(snapshot);
        Assert.Equal((status, false), (called.Status, Directory.Exists(Data)));
        return called.Error;
    }
}
