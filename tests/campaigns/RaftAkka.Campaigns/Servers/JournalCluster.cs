using RaftAkka.Testing;
using RaftAkka.Testing.Harness;
using RaftAkka.Tiers;
using RaftAkka.Tool.Up;

namespace RaftAkka.Campaigns.Servers;

/// <summary>
/// Three processes of the published <c>raftakka-journal</c> with default settings, or fewer, and further ones
/// up to n4 that may join. A directory that has been used before keeps its data and its ports.
/// </summary>
internal sealed class JournalCluster : IDisposable
{
    private const int ServersMax = 4;

    private static readonly Lazy<Task<string>> Executable = new(() =>
        PublishedTool.PublishAsync("RaftAkka.Persistence.Server", "raftakka-journal", "RAFTAKKA_JOURNAL"));

    private readonly string _directory;
    private readonly int _founders;
    private readonly string[] _addresses;
    private readonly NodeGroup _servers = new();

    public JournalCluster(string directory, int founders = 3)
    {
        _founders = founders;
        _directory = Directory.CreateDirectory(directory).FullName;
        var file = Path.Combine(_directory, "addresses");
        if (!File.Exists(file))
            File.WriteAllLines(file, FreePorts.Find(ServersMax).Select(port => $"127.0.0.1:{port}"));
        _addresses = File.ReadAllLines(file);
    }

    /// <summary>Whether the servers run <c>raftakka</c>, and so the key-value store.</summary>
    public bool IsStore { get; init; }

    /// <summary>Further lines of the section <c>raft</c>, for the servers that start from now on.</summary>
    public string Settings { get; set; } = "";

    public TimeSpan StartTimeout { get; init; } = Patience.Limit;

    public IEnumerable<string> Seeds => _addresses.Take(_founders);

    /// <summary>The most resident memory that a running server has had, in millions of bytes.</summary>
    public double PeakMegabytes =>
        _servers.Processes.Max(server => server.Measure(process => process.PeakWorkingSet64)) / 1e6;

    /// <summary>The processor time of all running servers.</summary>
    public double CpuSeconds =>
        _servers.Processes.Sum(server => server.Measure(process => process.TotalProcessorTime.TotalSeconds));

    private Task<string> Program => IsStore ? PublishedTool.PathAsync() : Executable.Value;

    /// <summary>The path of <c>raftakka-journal</c>. The first call publishes it.</summary>
    public static Task<string> ToolAsync() => Executable.Value;

    public string DataOf(int server) => Path.Combine(_directory, $"n{server}");

    /// <summary>The address of server n1, n2, n3 or n4.</summary>
    public string AddressOf(int server) => _addresses[server - 1];

    public async Task StartAsync()
    {
        await Program;
        await Task.WhenAll(Enumerable.Range(1, _founders).Select(StartAsync));
    }

    /// <summary>Starts a server, and waits until it says that it is ready.</summary>
    public async Task StartAsync(int server)
    {
        var file = Path.Combine(_directory, $"n{server}.conf");
        var members = _addresses.Take(Math.Max(server, _founders))
            .Select((address, at) => $"{{ id = n{at + 1}, address = \"{address}\" }}");
        File.WriteAllText(file, $$"""
            raft {
              cluster-id = {{(IsStore ? "store" : "journal")}}
              id = n{{server}}
              join = {{(server > _founders ? "on" : "off")}}
              members = [{{string.Join(", ", members)}}]
              data-directory = n{{server}}
              {{Settings}}
            }
            """);
        var launch = new Launch(await Program, "node", file) { Log = Path.ChangeExtension(file, "log") };
        await _servers.Start(server, launch).SaysAsync("is ready", within: StartTimeout);
    }

    public void Kill(int server) => _servers.Kill(server);

    public void KillAll() => _servers.Kill(_servers.Nodes);

    public void Dispose() => _servers.Dispose();
}
