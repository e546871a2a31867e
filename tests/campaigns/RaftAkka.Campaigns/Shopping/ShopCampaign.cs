using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;
using RaftAkka.Testing.Harness;
using RaftAkka.Typed;
using Shop;

namespace RaftAkka.Campaigns.Shopping;

/// <summary>Kills, pauses and partitions copies of the sample's shop, and restarts each that ends.</summary>
internal sealed class ShopCampaign(NodeNetwork network, int seed) : IDisposable
{
    public const int NodeCount = 4;

    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(3);

    private readonly Random _random = new(seed);
    private readonly Stopwatch _time = Stopwatch.StartNew();
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-campaign-").FullName;
    private readonly NodeGroup _nodes = new();
    private readonly ConcurrentQueue<string> _acknowledged = new();

    public async Task<int> RunAsync(TimeSpan length)
    {
        Say($"seed {seed}; data and logs are in {_folder}");
        var violations = new List<string>();
        try
        {
            await AwaitWorkAsync();
            for (var end = _time.Elapsed + length; _time.Elapsed < end;)
                foreach (var fault in Faults().TakeWhile(_ => _time.Elapsed < end))
                {
                    await fault();
                    await AwaitWorkAsync();
                }

            violations.AddRange(await JudgeAsync());
        }
        catch (TimeoutException e)
        {
            violations.Add(e.Message);
        }

        _nodes.Kill(_nodes.Nodes);
        violations.Take(20).ToList().ForEach(Say);
        Say(violations.Count == 0 ? "passed" : $"failed with {violations.Count} violations");
        if (violations.Count == 0) Directory.Delete(_folder, recursive: true);
        return violations.Count == 0 ? 0 : 1;
    }

    public void Dispose() => _nodes.Dispose();

    private Func<Task>[] Faults()
    {
        Func<Task>[] faults =
        [
            () => KillAsync(Pick(1)),
            () => KillAsync(Pick(_random.Next(2, NodeCount + 1))),
            () => HoldAsync("pause", Pick(_random.Next(1, 3)), _random.Next(3, 20), _nodes.Pause),
            () => HoldAsync("partition", Pick(_random.Next(1, 3)), _random.Next(3, 30), NodeNetwork.Unplug),
            () => HoldAsync("partition only Akka of", Pick(1), 30, network.CutAkka),
            OutliveAsync,
        ];
        _random.Shuffle(faults);
        return faults;
    }

    private int[] Pick(int count) =>
        [.. Enumerable.Range(0, NodeCount).OrderBy(_ => _random.Next()).Take(count)];

    private Task KillAsync(int[] nodes)
    {
        Say($"kill {string.Join(", ", nodes)}");
        _nodes.Kill(nodes);
        return Task.Delay(TimeSpan.FromSeconds(_random.Next(4)));
    }

    // The last node of the old cluster sleeps while a new cluster forms, and then wakes up beside it.
    private async Task OutliveAsync()
    {
        var nodes = Pick(NodeCount);
        Say($"pause {nodes[0]} until the others have been killed and work again");
        _nodes.Pause(nodes[0], isPaused: true);
        _nodes.Kill(nodes[1..]);
        await AwaitWorkAsync();
        _nodes.Pause(nodes[0], isPaused: false);
    }

    private async Task HoldAsync(string name, int[] nodes, int seconds, Action<int, bool> set)
    {
        Say($"{name} {string.Join(", ", nodes)} for {seconds} s");
        Array.ForEach(nodes, node => set(node, true));
        for (var second = 0; second < seconds; second++) await SuperviseAsync();
        Array.ForEach(nodes, node => set(node, false));
    }

    private Task SuperviseAsync()
    {
        foreach (var (node, status) in _nodes.RemoveEnded()) Say($"  {node} has ended with {status}");
        foreach (var node in Enumerable.Range(0, NodeCount).Except(_nodes.Nodes))
        {
            var (program, data) = (typeof(ShopCampaign).Assembly.Location, Path.Combine(_folder, $"{node}"));
            _nodes.Start(node, new([.. network.Enter(node), "dotnet", program, "shop-node", data])
            {
                Folder = Environment.CurrentDirectory,
                Log = $"{data}.log",
                Consume = ReadAcknowledgement,
                ShowsErrors = true,
            });
        }

        return Task.Delay(TimeSpan.FromSeconds(1));
    }

    private bool ReadAcknowledgement(string line)
    {
        if (!line.StartsWith(CampaignNode.Acknowledged, StringComparison.Ordinal)) return false;

        _acknowledged.Enqueue(line[CampaignNode.Acknowledged.Length..]);
        return true;
    }

    // Aggregates answer while Akka still moves the shards of the actors, so each kind has its own count.
    private async Task AwaitWorkAsync()
    {
        var (began, earlier) = (_time.Elapsed, _acknowledged.Count);
        await AwaitAsync("The shop takes no orders.", () => Task.FromResult(
            _acknowledged.Skip(earlier)
                .CountBy(answer => answer.StartsWith(Order.IdPrefix, StringComparison.Ordinal))
                .Count(kind => kind.Value >= 60) == 2));
        Say("  60 more answers from aggregates and from actors after "
            + $"{(_time.Elapsed - began).TotalSeconds:0} s");
    }

    private async Task AwaitAsync(string failure, Func<Task<bool>> holds)
    {
        for (var end = _time.Elapsed + RecoveryTimeout; !await holds(); await SuperviseAsync())
            if (_time.Elapsed > end) throw new TimeoutException(failure);
    }

    private async Task<List<string>> JudgeAsync()
    {
        await File.WriteAllTextAsync(CampaignNode.StopFileIn(_folder), "");
        for (var second = 0; second < 12; second++) await SuperviseAsync();   // The last orders end.

        var config = ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.persistence.journal.raft { cluster-id = shop, servers = "{{CampaignNode.Servers}}" }
            """).WithFallback(RaftPersistence.DefaultConfiguration());
        var typed = new TypedValueOptions(typeof(Order).Assembly).ToSetup();
        using var system = ActorSystem.Create("judge", typed.And(BootstrapSetup.Create().WithConfig(config)));
        var queries = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        var (verdict, projected) = (new CampaignVerdict([]), 0m);
        try
        {
            await AwaitAsync("Orders are still open, or the projection differs.", async () =>
            {
                var events = queries.CurrentAllEvents(Offset.NoOffset());
                verdict = new(await events.RunWith(Sink.Seq<EventEnvelope>(), system.Materializer()));
                projected = await RaftProjections.Get(system).GetTotalAsync("sales", "revenue");
                return verdict.OpenOrders == 0 && projected >= verdict.Revenue;
            });
        }
        catch (TimeoutException e)
        {
            Say(e.Message);   // The verdict has the details.
        }

        Say($"{verdict}");
        return [.. verdict.Violations(_acknowledged, projected)];
    }

    private void Say(string text) => Console.WriteLine($"{_time.Elapsed:mm\\:ss} {text}");
}
