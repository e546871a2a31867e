using RaftAkka.Testing.Disks;

namespace RaftAkka.Coordination.Tests.Nodes;

/// <summary>Processes of <c>raftakka node</c> behind proxies.</summary>
internal sealed class ExternalServers : IDisposable
{
    public const string ClusterName = "leases";

    private readonly TempFolder _folder = new();
    private readonly List<ChildProcess> _processes;

    public ExternalServers(ProxyNetwork network, int count)
    {
        Ports = [.. Enumerable.Range(0, count).Select(_ => network.AddPort(network.AddHost()))];
        _processes = [.. Ports.Select(Start)];
    }

    public ProxiedPort[] Ports { get; }

    public IEnumerable<string> Hosts => Ports.Select(port => port.Host);

    public Task WaitUntilReadyAsync() =>
        Within.Eventually("the servers are ready", () => _processes.TrueForAll(server => server.HasLogged("is ready")));

    public void Dispose()
    {
        _processes.ForEach(server => server.Dispose());
        _folder.Dispose();
    }

    private ChildProcess Start(ProxiedPort own, int number)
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
        return new ChildProcess("RaftAkka.Tool", ["node", _folder[$"n{number}.conf"]]);
    }
}
