using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Testing.Network;

namespace RaftAkka.Coordination.Tests.Nodes;

/// <summary>Processes of <c>raftakka node</c> behind proxies.</summary>
internal sealed class ExternalServers : IDisposable
{
    public const string ClusterName = "leases";

    private readonly TempFolder _folder = new();
    private readonly NodeGroup _servers = new();

    public ExternalServers(ProxyNetwork network, int count)
    {
        Ports = [.. Enumerable.Range(0, count).Select(_ => network.AddPort(network.AddHost()))];
        foreach (var (number, port) in Ports.Index()) _servers.Start(number, LaunchOf(port, number));
    }

    public ProxiedPort[] Ports { get; }

    public IEnumerable<string> Hosts => Ports.Select(port => port.Host);

    public Task WaitUntilReadyAsync() => _servers.AllSayAsync("is ready");

    public void Dispose()
    {
        _servers.Dispose();
        _folder.Dispose();
    }

    private Launch LaunchOf(ProxiedPort own, int number)
    {
        var members = Ports.Select((port, at) => $$"""{ id = n{{at}}, address = "{{port.Address}}" }""");
        File.WriteAllText(_folder[$"n{number}.conf"], $$"""
            raft {
              cluster-id = {{ClusterName}}
              id = n{{number}}
              members = [{{string.Join(", ", members)}}]
              listen = "{{own.Listen}}"
              data-directory = n{{number}}
              {{Patience.Elections}}
            }
            {{Patience.Akka}}
            """);
        return new(
            Path.Combine(AppContext.BaseDirectory, "RaftAkka.Tool"), "node", _folder[$"n{number}.conf"]);
    }
}
