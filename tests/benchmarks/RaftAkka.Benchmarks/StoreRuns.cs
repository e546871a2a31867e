using System.Diagnostics;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;
using static System.FormattableString;

namespace RaftAkka.Benchmarks;

/// <summary>What transactions, leases and history cost.</summary>
internal static class StoreRuns
{
    private static readonly TimeSpan KeptTimeToLive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ExpiringTimeToLive = TimeSpan.FromSeconds(1);

    /// <summary><c>raftakka bench --op txn</c> against three nodes.</summary>
    public static async Task<int> TransactionsAsync(int seconds)
    {
        using var fleet = await NodeFleet.StartAsync(count: 3);
        var settings = new BenchSettings { Operation = BenchOperation.Txn, InFlight = 1000, Duration = TimeSpan.FromSeconds(seconds) };
        await using var target = fleet.StartClients(settings);
        await target.StatusAsync();
        using var cpu = CpuOf(fleet);
        var result = await LoadGenerator.RunAsync(target, settings, MachineClock.Instance, NoProgress.Instance, cpu, default);
        BenchText.Write(result, Console.Out);
        return BenchRunner.StatusOf(result, Console.Error);
    }

    /// <summary>The CPU time of keeping leases alive. Fails if one is lost.</summary>
    public static Task<int> RenewalsAsync(int count, int seconds) => WithClusterAsync(async (fleet, raft) =>
    {
        await using var keeper = new LeaseKeeper(new KeyValueClient(raft));
        var leases = new List<KeptLease>();
        foreach (var batch in Enumerable.Range(0, count).Chunk(1000))
            leases.AddRange(await Task.WhenAll(batch.Select(_ => keeper.GrantAsync(KeptTimeToLive))));
        await Task.Delay(KeptTimeToLive);   // Warms up.

        using var cpu = CpuOf(fleet);
        var before = cpu.Read();
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        var used = CpuMeter.Between(before, cpu.Read());

        var lost = leases.Count(lease => !lease.IsHeld);
        Console.WriteLine(Invariant($"{count:N0} leases of {KeptTimeToLive.TotalSeconds} s, {lost} lost; CPU in ms per second:"));
        foreach (var (name, time) in used.Nodes.Append(("client", used.Client)))
            Console.WriteLine(Invariant($"  {name} {time?.TotalMilliseconds / seconds:F1}"));
        leases.ForEach(lease => lease.Abandon());
        return lost == 0 ? 0 : 1;
    });

    /// <summary>How late a watcher sees a lease expire whose leader was killed. Fails if one expires early.</summary>
    public static Task<int> ExpiryAsync(int runs) => WithClusterAsync(async (fleet, raft) =>
    {
        var (store, late) = (new KeyValueClient(raft), new List<double>());
        await store.PutAsync("warm-up", "");
        for (var run = 0; run < runs; run++)
        {
            var leader = await LeaderOfAllAsync(raft);
            var sent = Stopwatch.GetTimestamp();
            var put = await store.PutAsync("expiring", "", await store.GrantLeaseAsync(ExpiringTimeToLive));
            var deleted = store.WatchAsync("expiring", put.ModRevision + 1)
                .Select(_ => Stopwatch.GetElapsedTime(sent)).FirstAsync().AsTask();

            await Task.Delay(ExpiringTimeToLive * 0.9 * run / runs);   // The kills cover the lease's life.
            fleet.Kill(leader);
            late.Add((await deleted - ExpiringTimeToLive).TotalMilliseconds);
            await fleet.StartNodeAsync(leader);
        }

        late.Sort();
        Console.WriteLine("ms after the time to live, from the sending of the grant: " + string.Join(' ', late.Select(ms => (int)ms)));
        Console.WriteLine(Invariant($"{runs} runs: median {late[runs / 2]:F0} ms, earliest {late[0]:F0} ms, latest {late[^1]:F0} ms"));
        return late[0] >= 0 ? 0 : 1;
    });

    /// <summary>The heap that a key, a change in the history, and a lease take, without a cluster.</summary>
    public static void Memory(int keys, int valueBytes)
    {
        var (machine, key, value) = (new KeyValueMachine(), new byte[BenchKey.Bytes], new byte[valueBytes]);
        var table = new Table($"KEYS OF {key.Length}, VALUES OF {valueBytes} BYTES", "BYTES EACH");

        Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = 0 }));
        Measure("a key without history", keys, _ => Apply(Request.Put(key, value)));
        Measure("a lease with one key, in addition", Math.Min(keys, KeyValueLimits.LeasesMax), number =>
        {
            var lease = new LeaseId(number + 1);
            Apply(Request.Leasing(new GrantLease(lease, KeptTimeToLive)));
            Apply(Request.Transact(new Transaction { Then = [Operation.Put(key, value, lease)] }));
        });
        Apply(Request.Configure(new KeyValueSettings { HistoryBytesMax = long.MaxValue }));
        Measure("an earlier value in the history", keys, _ => Apply(Request.Put("changing/key"u8, value)));
        table.Write(Console.Out, colours: false);
        GC.KeepAlive(machine);

        void Apply(byte[] command) => machine.Apply(new CommittedCommand(default, default, default, command));

        void Measure(string what, int count, Action<int> add)
        {
            var before = GC.GetTotalMemory(forceFullCollection: true);
            for (var number = 0; number < count; number++)
            {
                BenchKey.Write(number, key);
                add(number);
            }

            machine.Tick(TimeSpan.Zero, default);
            table.Add(null, what, $"{(GC.GetTotalMemory(forceFullCollection: true) - before) / count}");
        }
    }

    // Waits until the restarted node follows, too.
    private static async Task<int> LeaderOfAllAsync(RaftClient raft)
    {
        while (true)
        {
            var status = await raft.StatusAsync();
            if (status.Leader is { } leader && status.Servers.All(server => server.Status?.View.Leader == leader))
                return NodeFleet.NodeOf(leader);
            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }
    }

    private static CpuMeter CpuOf(NodeFleet fleet) =>
        CpuMeter.OfNodesAt(fleet.Addresses.Select((address, node) => (NodeFleet.IdOf(node), address)));

    private static async Task<int> WithClusterAsync(Func<NodeFleet, RaftClient, Task<int>> run)
    {
        using var fleet = await NodeFleet.StartAsync(count: 3);
        using var system = RaftCommands.StartSystem(new ClientFile(fleet.ClientSettings, fleet.ClientConfig));
        await using var raft = RaftClient.Start(system, fleet.ClientSettings);
        return await run(fleet, raft);
    }
}
