using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;

namespace RaftAkka.Campaigns.Shopping;

/// <summary>Kills, pauses and partitions copies of the sample's shop, and restarts each that ends.</summary>
internal sealed class ShopCampaign(int seed) : IDisposable
{
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(3);

    private readonly Random _random = new(seed);
    private readonly Stopwatch _time = Stopwatch.StartNew();
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-campaign-").FullName;
    private readonly CampaignNetwork _network = new();
    private readonly Process?[] _nodes = new Process?[CampaignNetwork.NodeCount];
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

        Kill([.. Enumerable.Range(0, _nodes.Length)]);
        violations.Take(20).ToList().ForEach(Say);
        Say(violations.Count == 0 ? "passed" : $"failed with {violations.Count} violations");
        if (violations.Count == 0) Directory.Delete(_folder, recursive: true);
        return violations.Count == 0 ? 0 : 1;
    }

    public void Dispose()
    {
        Kill([.. Enumerable.Range(0, _nodes.Length)]);
        _network.Dispose();
    }

    private Func<Task>[] Faults()
    {
        Func<Task>[] faults =
        [
            () => KillAsync(Pick(1)),
            () => KillAsync(Pick(_random.Next(2, _nodes.Length + 1))),
            () => HoldAsync("pause", Pick(_random.Next(1, 3)), _random.Next(3, 20), Pause),
            () => HoldAsync("partition", Pick(_random.Next(1, 3)), _random.Next(3, 30), CampaignNetwork.Cut),
            () => HoldAsync("partition only Akka of", Pick(1), 30, _network.CutAkka),
            OutliveAsync,
        ];
        _random.Shuffle(faults);
        return faults;
    }

    private int[] Pick(int count) =>
        [.. Enumerable.Range(0, _nodes.Length).OrderBy(_ => _random.Next()).Take(count)];

    private Task KillAsync(int[] nodes)
    {
        Say($"kill {string.Join(", ", nodes)}");
        Kill(nodes);
        return Task.Delay(TimeSpan.FromSeconds(_random.Next(4)));
    }

    // The last node of the old cluster sleeps while a new cluster forms, and then wakes up beside it.
    private async Task OutliveAsync()
    {
        var nodes = Pick(_nodes.Length);
        Say($"pause {nodes[0]} until the others have been killed and work again");
        Pause(nodes[0], isOn: true);
        Kill(nodes[1..]);
        await AwaitWorkAsync();
        Pause(nodes[0], isOn: false);
    }

    private async Task HoldAsync(string name, int[] nodes, int seconds, Action<int, bool> set)
    {
        Say($"{name} {string.Join(", ", nodes)} for {seconds} s");
        Array.ForEach(nodes, node => set(node, true));
        for (var second = 0; second < seconds; second++) await SuperviseAsync();
        Array.ForEach(nodes, node => set(node, false));
    }

    private void Pause(int node, bool isOn)
    {
        if (_nodes[node] is { HasExited: false } process)
            CampaignNetwork.Run($"kill -{(isOn ? "STOP" : "CONT")} {process.Id} || true");
    }

    private void Kill(int[] nodes)
    {
        foreach (var node in nodes) _nodes[node]?.Kill();
        foreach (var node in nodes) _nodes[node]?.WaitForExit();
        foreach (var node in nodes) _nodes[node] = null;
    }

    private Task SuperviseAsync()
    {
        for (var node = 0; node < _nodes.Length; node++)
        {
            if (_nodes[node] is { HasExited: false }) continue;

            if (_nodes[node] is { } ended) Say($"  {node} has ended with {ended.ExitCode}");
            var log = Path.Combine(_folder, $"{node}.log");
            var process = _nodes[node] = _network.StartNode(node, Path.Combine(_folder, $"{node}"));
            process.OutputDataReceived += (_, line) =>
            {
                if (line.Data?.StartsWith(CampaignNode.Acknowledged, StringComparison.Ordinal) is true)
                    _acknowledged.Enqueue(line.Data[CampaignNode.Acknowledged.Length..]);
                else lock (_acknowledged) File.AppendAllLines(log, [line.Data ?? "The process has ended."]);
            };
            process.BeginOutputReadLine();
        }

        return Task.Delay(TimeSpan.FromSeconds(1));
    }

    private async Task AwaitWorkAsync()
    {
        var (began, wanted) = (_time.Elapsed, _acknowledged.Count + 60);
        await AwaitAsync("The shop takes no orders.", () => Task.FromResult(_acknowledged.Count >= wanted));
        Say($"  60 more answers after {(_time.Elapsed - began).TotalSeconds:0} s");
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

        using var system = ActorSystem.Create("judge", ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.persistence.journal.raft { cluster-id = shop, servers = "{{CampaignNetwork.Servers}}" }
            """).WithFallback(RaftPersistence.DefaultConfiguration()));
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
