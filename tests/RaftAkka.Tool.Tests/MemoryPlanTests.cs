using Akka.Configuration;
using RaftAkka.Etcd.Configuration;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Memory;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

public sealed class MemoryPlanTests
{
    private const long MiB = 1 << 20;

    private static readonly RaftNodeSettings Settings =
        new() { Cluster = default, Server = default, Members = [], DataDirectory = "" };

    public static TheoryData<int> Heaps => [128, 192, 256, 300, 384, 512, 768, 1536, 4096, 24_000, 1_000_000];

    [Theory]
    [MemberData(nameof(Heaps))]
    public void The_parts_add_up_to_less_than_the_heap_while_stores_fill_in_any_order(int heapMiB)
    {
        // Each store has a history of 16 MiB whatever the plan says, and a snapshot keeps it.
        var storesMax = Math.Min(6, ((heapMiB * 13 / 16) - 32) / 36);
        var processes =
            from stores in Enumerable.Range(0, storesMax + 1)
            from others in (int[])[0, 1, 20]
            from hasEtcd in (bool[])[false, true]
            select new Process(heapMiB * MiB, stores, others, hasEtcd);

        Assert.All(processes, process =>
        {
            var dice = new Random(heapMiB);
            Assert.InRange(process.PlannedBytes, 0, process.Plan.Heap);
            foreach (var store in Enumerable.Repeat(process.Stores, 6).SelectMany(stores => stores))
            {
                process.Fill(store, (long)(store.State.Bytes * Math.Min(1, 2 * dice.NextDouble())));
                Assert.InRange(process.PlannedBytes, 0, process.Plan.Heap);
                Assert.InRange(process.BytesNow, 0, process.Plan.Heap);
            }
        });
    }

    [Theory]
    [InlineData(64, 8)]
    [InlineData(256, 42)]
    [InlineData(768, 213)]
    [InlineData(1536, 469)]
    public void A_store_keeps_its_released_limit_beside_etcd_and_other_groups(int heapMiB, int limitMiB) =>
        Assert.Equal(
            limitMiB * MiB, new Process(heapMiB * MiB, 1, others: 5, hasEtcd: true).Stores[0].State.Bytes);

    [Theory]
    [InlineData(256)]
    [InlineData(768)]
    [InlineData(24_000)]
    public void Etcd_has_a_quarter_of_the_heap_until_the_store_needs_it(int heapMiB)
    {
        var process = new Process(heapMiB * MiB, stores: 1, hasEtcd: true);
        var calls = process.Shares.Single(share => share.Name == "etcd calls and watches");
        Assert.Equal(heapMiB * MiB / 4, calls.Bytes);

        process.Fill(process.Stores[0], process.Stores[0].State.Bytes);

        Assert.InRange(calls.Bytes, heapMiB * MiB / 10, heapMiB * MiB / 5);
    }

    [Fact]
    public void A_large_store_beside_an_empty_one_can_grow_until_both_have_nearly_the_limit_of_one()
    {
        var process = new Process(768 * MiB, stores: 2);
        var (large, small) = (process.Stores[0], process.Stores[1]);
        Assert.Equal((212 * MiB, 212 * MiB), (large.State.Bytes, small.State.Bytes));

        process.Fill(large, 201 * MiB);

        Assert.Equal((212 * MiB, 12 * MiB), (large.State.Bytes, small.State.Bytes));
    }

    [Fact]
    public void A_further_store_leaves_room_for_its_own_queues()
    {
        var process = new Process(256 * MiB, stores: 2, hasEtcd: true);

        Assert.InRange(process.Plan.Heap - process.PlannedBytes, 32 * MiB, 40 * MiB);
    }

    // Otherwise a follower that starts again would lower the cluster's limit below the store's size.
    [Fact]
    public void The_limit_of_a_store_does_not_depend_on_its_own_size()
    {
        var process = new Process(2048 * MiB, stores: 2);
        process.Fill(process.Stores[1], 10 * MiB);
        var whileEmpty = process.Stores[0].State.Bytes;

        process.Fill(process.Stores[0], whileEmpty + (whileEmpty / 16));

        Assert.Equal((630 * MiB, 630 * MiB), (whileEmpty, process.Stores[0].State.Bytes));
    }

    [Fact]
    public void A_store_beyond_its_limit_leaves_the_others_their_planned_shares()
    {
        var process = new Process(256 * MiB, stores: 1, hasEtcd: true);

        process.Fill(process.Stores[0], 150 * MiB);

        Assert.Equal(42 * MiB, process.Stores[0].State.Bytes);
        Assert.All(process.Shares, share => Assert.Equal(share.Planned, share.Bytes));
        Assert.All(process.Shares, share => Assert.InRange(share.Bytes, 4 * MiB, 42 * MiB));
    }

    [Fact]
    public void A_released_claim_returns_to_the_others()
    {
        var process = new Process(256 * MiB, stores: 1);
        long[] before = [.. process.Shares.Select(share => share.Planned)];
        var second = new StoreShares(256 * MiB);

        process.Plan.Claim(second, second.All);
        Assert.NotEqual(before, process.Shares.Select(share => share.Planned));

        process.Plan.Release(second);
        Assert.Equal(before, process.Shares.Select(share => share.Planned));
    }

    [Fact]
    public void Sizes_that_the_operator_has_set_are_kept_and_the_report_warns_if_they_do_not_fit()
    {
        var etcd = EtcdOptions.From(Config.Empty, options => options.MemoryMax = 100 * MiB);

        var report = MemoryReport.Of(
            256 * MiB, new PlannedGroup("store", Settings with { CacheBytesMax = 40 << 20 }, Etcd: etcd));

        Assert.Contains("#      100 MiB  etcd calls and watches", report.Lines);
        Assert.Contains("#       40 MiB  the log's cache", report.Lines);
        Assert.Contains("#       42 MiB  keys and values", report.Lines);
        Assert.Contains("but the heap has 256 MiB", Assert.Single(report.Warnings), StringComparison.Ordinal);
    }

    /// <summary>The claims of one process, as its nodes and endpoints make them.</summary>
    private sealed class Process
    {
        public Process(long heap, int stores, int others = 0, bool hasEtcd = false)
        {
            Plan = new MemoryPlan(heap);
            Stores = [.. Enumerable.Range(0, stores).Select(_ => new StoreShares(heap))];
            var groups = Enumerable.Range(0, stores + others).Select(_ => new GroupMemory(Settings));
            var endpoints = Stores.Where(_ => hasEtcd).Select(_ => new EtcdOptions().SharesOf(heap));
            Shares =
            [
                .. Stores.SelectMany(store => store.All),
                .. groups.SelectMany(group => (MemoryShare[])[group.Cache, group.Polls]),
                .. endpoints.SelectMany(etcd => (MemoryShare[])[etcd.Calls, etcd.Renewals]),
            ];
            Plan.Claim(this, Shares);
        }

        public MemoryPlan Plan { get; }

        public StoreShares[] Stores { get; }

        public MemoryShare[] Shares { get; }

        // Any one store may fill up, while the others keep what they have.
        public long PlannedBytes => Plan.Reserve
            + Shares.Sum(share => share is StateShare ? 0 : share.Planned)
            + (2 * Stores.Select(full => full.State.Peak
                + Stores.Except([full]).Sum(other => other.State.Used.Data + other.State.Extra))
                .DefaultIfEmpty().Max());

        public long BytesNow => Plan.Reserve
            + Shares.Sum(share => share is StateShare state ? 2 * state.Used.Total : share.Bytes);

        public void Fill(StoreShares store, long data) => Plan.Report(store.State, data, data + (16 * MiB));
    }
}
