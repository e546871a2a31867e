using System.Collections.Concurrent;
using System.Text.Json;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Coordination.Tests.Nodes;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Sharding;

/// <summary>Three processes of <see cref="ShardingNode"/>, whose connections pass proxies.</summary>
internal sealed class ShardingCluster : IDisposable
{
    public static readonly int[] All = [0, 1, 2];

    private readonly ProxyNetwork _network = new();
    private readonly ProxiedPort[] _akkaPorts, _raftPorts;
    private readonly Dictionary<int, Child> _nodes = [];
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

    public void Kill(int node)
    {
        if (_nodes.Remove(node, out var child)) child.Dispose();
    }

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

    public void AskForStates() => _nodes[0].Tell("states");

    public void Dispose()
    {
        foreach (var node in All) Kill(node);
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
        foreach (var (node, child) in _nodes.Where(pair => pair.Value.ExitCode is not null).ToList())
        {
            if (child.ExitCode != 0)
                throw new InvalidOperationException($"n{node} ended with {child.ExitCode}");
            Downed++;
            Kill(node);
        }

        // Only the first node may found a cluster, or there would be two.
        foreach (var node in All.Except(_nodes.Keys).ToList())
            Start(node, _nodes.Count == 0 ? [node] : [.. All.Except([node])]);
        return _seeAll.Count == All.Length;
    }

    private void Start(int node, int[] seeds)
    {
        var data = Path.Combine(_directory, $"n{node}");
        var json =
            JsonSerializer.Serialize(new ShardingNode(node, _akkaPorts, _raftPorts, seeds, data, Writes));
        _seeAll.Clear();
        _nodes[node] = new Child(
            $"{data}.log",
            [Environment.ProcessPath!, "node", json],
            line => line == ShardingNode.Whole ? _seeAll[node] = true : _history.Read(line));
    }
}
