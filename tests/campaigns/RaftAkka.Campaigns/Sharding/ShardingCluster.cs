using System.Collections.Concurrent;
using System.Text.Json;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;
using RaftAkka.Testing.Network;
using RaftAkka.Tool.Up;

namespace RaftAkka.Campaigns.Sharding;

/// <summary>Three processes of <see cref="ShardingNode"/>, whose connections pass proxies.</summary>
internal sealed class ShardingCluster : IDisposable
{
    public static readonly int[] All = [0, 1, 2];

    private readonly ProxyNetwork _network = new(() => FreePorts.Find(1)[0]);
    private readonly ProxiedPort[] _akkaPorts, _raftPorts;
    private readonly NodeGroup _nodes = new();
    private readonly ConcurrentDictionary<int, bool> _seeAll = [];
    private readonly string _directory;
    private readonly WordHistory _history;

    public ShardingCluster(string directory, WordHistory history)
    {
        (_directory, _history) = (directory, history);
        _akkaPorts = [.. All.Select(_ => _network.AddPort(_network.AddHost()))];
        _raftPorts = [.. _akkaPorts.Select(port => _network.AddPort(port.Host))];
    }

    public IEnumerable<string> Seeds => _raftPorts.Select(port => port.Address);

    /// <summary>Whether nodes that start from now on send words.</summary>
    public bool Writes { get; set; } = true;

    /// <summary>How often Akka has downed a node.</summary>
    public int Downed { get; private set; }

    public void Kill(int[] nodes) => _nodes.Kill(nodes);

    /// <summary>Cuts a node's cluster member and its server from those of other nodes.</summary>
    public Task CutAsync(int node, IEnumerable<int> from, TimeSpan duration) =>
        CutAsync([_akkaPorts[node].Host], [.. from.Select(other => _akkaPorts[other].Host)], duration);

    /// <summary>
    /// Cuts the journal's clients from servers, while Akka's cluster stays whole. A node's client shares the
    /// connections of its server, which either side may have opened, so the other servers are cut, too.
    /// </summary>
    public Task CutClientsAsync(IEnumerable<int> from, TimeSpan duration)
    {
        ProxiedPort[] servers = [.. from.Select(node => _raftPorts[node])];
        string[] clients = [ProxyNetwork.ClientHost, .. _raftPorts.Select(port => port.Host)];
        return Task.WhenAll(
            CutAsync(clients, [.. servers.Select(port => port.Address)], duration),
            CutAsync([.. servers.Select(port => port.Host)], [.. Seeds], duration));
    }

    /// <summary>Starts the nodes that do not run, until each sees all as members.</summary>
    public Task HealAsync()
    {
        _seeAll.Clear();
        return Within.Eventually("all nodes are members", StartMissing, TimeSpan.FromMinutes(3));
    }

    public void AskForStates() => _nodes[0].Type("states");

    public void Dispose()
    {
        _nodes.Dispose();
        _network.Dispose();
    }

    private async Task CutAsync(string[] hosts, string[] others, TimeSpan duration)
    {
        _network.Cut(hosts, others);
        await Task.Delay(duration);
        _network.Cut(hosts, others, isCut: false);
    }

    private bool StartMissing()
    {
        foreach (var (node, status) in _nodes.RemoveEnded())
        {
            if (status != 0) throw new InvalidOperationException($"n{node} ended with {status}");
            Downed++;
        }

        // Only the first node may found a cluster, or there would be two.
        foreach (var node in All.Except(_nodes.Nodes))
            Start(node, _nodes.Nodes is [] ? [node] : [.. All.Except([node])]);
        return _seeAll.Count == All.Length;
    }

    private void Start(int node, int[] seeds)
    {
        var data = Path.Combine(_directory, $"n{node}");
        var json =
            JsonSerializer.Serialize(new ShardingNode(node, _akkaPorts, _raftPorts, seeds, data, Writes));
        _seeAll.Clear();
        _nodes.Start(node, new(Environment.ProcessPath!, "node", json)
        {
            Log = $"{data}.log",
            Consume = line => line == ShardingNode.Whole ? _seeAll[node] = true : _history.Read(line),
        });
    }
}
