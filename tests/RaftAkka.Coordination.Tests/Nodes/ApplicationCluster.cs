using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Testing.Network;
using RaftAkka.Tool.Up;

namespace RaftAkka.Coordination.Tests.Nodes;

/// <summary>Processes of <see cref="ApplicationNode"/> behind proxies, and the side effects that they write.</summary>
internal sealed class ApplicationCluster : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ProxyNetwork _network = new(() => FreePorts.Find(1)[0]);
    private readonly ConcurrentQueue<SideEffect> _effects = new();
    private readonly NodeGroup _nodes = new();
    private readonly string[] _hosts;
    private readonly TimeSpan _deadline;
    private ExternalServers? _servers;

    private ApplicationCluster(ClusterSetup setup)
    {
        _hosts = [.. Enumerable.Range(0, setup.Nodes).Select(_ => _network.AddHost())];
        Resources = [ApplicationNode.Singleton, .. setup.ShardNames()];
        _deadline = Patience.Limit * (setup.HasDefaultTimings ? 4 : 1);
    }

    public string[] Resources { get; }

    public IEnumerable<SideEffect> Effects => _effects;

    /// <summary>All nodes, beginning with the one that first ran the singleton.</summary>
    public int[] Nodes { get; private set; } = [];

    public ChildProcess this[int node] => _nodes[node];

    /// <summary>Starts a cluster, and runs a story once the singleton and all shards write. A failure has the nodes' logs.</summary>
    /// <returns>The number of side effects, and the time from the story's start to the first write of the next singleton.</returns>
    public static async Task<string> RunAsync(ClusterSetup setup, Func<ApplicationCluster, Task> story)
    {
        using var cluster = new ApplicationCluster(setup);
        try
        {
            await cluster.StartAsync(setup);
            var (started, first) = (Stopwatch.GetTimestamp(), cluster.WritesOf(ApplicationNode.Singleton).Last());
            await story(cluster);
            var next = cluster.WritesOf(ApplicationNode.Singleton).FirstOrDefault(write => write.Token > first.Token);
            return $"{cluster._effects.Count} side effects"
                + (next is null ? "" : $", next singleton after {Stopwatch.GetElapsedTime(started, next.At).TotalSeconds:0.0} s");
        }
        catch (Exception failure)
        {
            var logs = cluster._nodes.Processes.Select((node, number) => $"\n--- node {number}:\n{node}");
            throw new InvalidOperationException(failure.Message + string.Concat(logs), failure);
        }
    }

    public IEnumerable<SideEffect> WritesOf(string resource) => _effects.Where(effect => effect.Resource == resource);

    /// <summary>Cuts some nodes off from the others, together with their embedded servers.</summary>
    public void Split(int[] side) => _network.Cut(HostsOf(side), _hosts.Except(HostsOf(side)));

    public void CutFromServers(int[] side, bool isCut = true) => _network.Cut(HostsOf(side), _servers!.Hosts, isCut);

    /// <summary>Waits until the singleton and each shard have written five more times on some of these nodes.</summary>
    public Task WaitUntilAllRunOnAsync(int[] side)
    {
        var since = Stopwatch.GetTimestamp();
        return Within.Eventually(
            $"nothing is idle on nodes {string.Join(' ', side)}", () => Task.FromResult(Idle()), idle => idle == "", _deadline);

        string Idle() => string.Join(' ', Resources.Except(_effects.Where(write => write.At > since && side.Contains(write.Node))
            .CountBy(write => write.Resource).Where(writes => writes.Value >= 5).Select(writes => writes.Key)));
    }

    public Task WaitUntilAsync(string what, Func<bool> holds) => Within.Eventually(what, holds, _deadline);

    public Task WaitUntilEndedAsync(int[] side) => WaitUntilAsync($"nodes {string.Join(' ', side)} end", () => HaveEnded(side));

    public bool HaveEnded(int[] side) => !side.Any(_nodes.IsRunning);

    public void Dispose()
    {
        _nodes.Dispose();
        _servers?.Dispose();
        _network.Dispose();
        _folder.Dispose();
    }

    private IEnumerable<string> HostsOf(int[] side) => side.Select(node => _hosts[node]);

    private async Task StartAsync(ClusterSetup setup)
    {
        if (!setup.IsEmbedded) await (_servers = new ExternalServers(_network, count: 3)).WaitUntilReadyAsync();

        var (akka, raft) = (Array.ConvertAll(_hosts, _network.AddPort), _servers?.Ports ?? Array.ConvertAll(_hosts, _network.AddPort));
        int[] all = [.. Enumerable.Range(0, setup.Nodes)];
        foreach (var number in all) Start(new(setup, number, akka, raft, _folder[$"n{number}"]));
        await WaitUntilAllRunOnAsync(all);
        Nodes = [.. all.Prepend(WritesOf(ApplicationNode.Singleton).Last().Node).Distinct()];
    }

    private void Start(ApplicationNode node)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "RaftAkka.Coordination.Tests");
        _nodes.Start(node.Number, new(program, "node", JsonSerializer.Serialize(node)) { Consume = Read });

        bool Read(string line)
        {
            if (SideEffect.Parse(line, node.Number) is not { } effect) return false;

            _effects.Enqueue(effect);
            return true;
        }
    }
}
