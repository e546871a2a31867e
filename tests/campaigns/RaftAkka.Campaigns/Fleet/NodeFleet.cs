using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Configuration;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;
using RaftAkka.Tls;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Up;

namespace RaftAkka.Campaigns.Fleet;

/// <summary>Real node processes of the executable, on free ports and in a directory that is deleted with them.</summary>
internal sealed class NodeFleet : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-bench-").FullName;
    private readonly NodeGroup _nodes = new();
    private readonly List<int> _ports = [];
    private readonly string _settings;
    private readonly Places _places;

    private Config _client = Config.Empty;
    private Func<int, string[]>? _options;

    private NodeFleet(string settings, Places places) => (_settings, _places) = (settings, places);

    public IReadOnlyList<string> Addresses => [.. _ports.Select((port, node) => $"{_places.HostOf(node)}:{port}")];

    public int Count => _ports.Count;

    public static async Task<NodeFleet> StartAsync(
        int count, string settings = "", Places? places = null, Func<int, string[]>? options = null)
    {
        var fleet = new NodeFleet(settings, places ?? Places.Here) { _options = options };
        try
        {
            await fleet.StartAllAsync(count);
            return fleet;
        }
        catch
        {
            fleet.Dispose();   // Otherwise the nodes that have started would keep running.
            throw;
        }
    }

    /// <summary>Three nodes and clients with certificates.</summary>
    public static async Task<NodeFleet> StartWithTlsAsync(string settings = "", Places? places = null)
    {
        const string Access =
            "access = [{ names = [\"CN=server\"], roles = [peer] }, { names = [\"CN=client*\"], roles = [admin, read, write] }]";
        var fleet = new NodeFleet($"{settings}\n  tls {{ {TlsOf("server")}, {Access} }}", places ?? Places.Here);
        try
        {
            var certificates = new CertificateDirectory(fleet._directory, TimeProvider.System);
            certificates.CreateAuthority("bench", TimeSpan.FromDays(1));
            certificates.Issue("server", ["127.0.0.1"], TimeSpan.FromDays(1));
            certificates.Issue("client", [], TimeSpan.FromDays(1));
            fleet._client = ConfigurationFactory.ParseString(
                $"raft.tls {{ {TlsOf("client")}, directory = \"{fleet._directory}\" }}");
            await fleet.StartAllAsync(count: 3);
            return fleet;
        }
        catch
        {
            fleet.Dispose();
            throw;
        }
    }

    /// <summary>The settings of TLS for a client; null without TLS.</summary>
    public TlsSettings? ClientTls => TlsSettings.From(_client);

    /// <summary>What a client's file has beside the settings of the client.</summary>
    public Config ClientConfig => _client;

    /// <summary>Issues a certificate for another client. Its name begins with "client".</summary>
    public X509Certificate2 Certify(string name)
    {
        var certificates = new CertificateDirectory(_directory, TimeProvider.System);
        certificates.Issue(name, [], TimeSpan.FromDays(1));
        return X509Certificate2.CreateFromPemFile(certificates.CertificateOf(name), certificates.KeyOf(name));
    }

    /// <summary>Sets up another node, to join those that run.</summary>
    public int Join()
    {
        _ports.AddRange(FreePorts.Find(1));
        WriteConfig(Count - 1, "join = on");
        return Count - 1;
    }

    public static string IdOf(int node) => $"n{node + 1}";

    public static int NodeOf(ServerId id) => int.Parse(id.Value.AsSpan(1), CultureInfo.InvariantCulture) - 1;

    /// <summary>Clients for the load generator.</summary>
    public RaftTarget StartClients(BenchSettings settings) => RaftTarget.Start(new ClientFile(ClientSettings, _client), settings);

    public RaftClientSettings ClientSettings => new() { Cluster = new ClusterId("bench"), Seeds = Addresses };

    /// <summary>Starts one node and waits until it says that it is ready.</summary>
    public Task StartNodeAsync(int node) => StartWithOptionsAsync(node, _options?.Invoke(node) ?? []);

    /// <summary>The same with more options for <c>raftakka node</c>.</summary>
    public async Task StartWithOptionsAsync(int node, string[] options)
    {
        var executable = _places.Executable ?? await PublishedTool.PathAsync();
        string[] command = [.. _places.PrefixOf(node), executable, "node", ConfigOf(node), "--log-level", "warning"];
        await _nodes.Start(node, new([.. command, .. options]) { Folder = _directory, ShowsErrors = true })
            .SaysAsync("is ready", within: Timeout.InfiniteTimeSpan);
    }

    public void Kill(int node) => _nodes.Kill(node);

    public Task StopAsync(int node) => _nodes[node].StopAsync(grace: Timeout.InfiniteTimeSpan);

    public void Pause(int node, bool isPaused) => _nodes.Pause(node, isPaused);

    /// <summary>The size of a node's files.</summary>
    public long DiskBytes(int node) => new DirectoryInfo(DataOf(node))
        .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0);

    /// <summary>The memory that a node's process has.</summary>
    public long ResidentBytes(int node) =>
        IsRunning(node) ? _nodes[node].Measure(process => process.WorkingSet64) : 0;

    /// <summary>Whether a node's process still runs.</summary>
    public bool IsRunning(int node) => _nodes.IsRunning(node);

    /// <summary>The nodes' processes.</summary>
    public IEnumerable<(string Name, int Process)> Processes =>
        _nodes.Nodes.Select(node => (IdOf(node), _nodes[node].Id));

    public void Dispose()
    {
        _nodes.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static string TlsOf(string name) =>
        $"enabled = on, certificate = \"{name}.pem\", key = \"{name}.key\", authorities = \"ca.pem\"";

    private Task StartAllAsync(int count)
    {
        _ports.AddRange(FreePorts.Find(count));
        for (var i = 0; i < count; i++) WriteConfig(i);
        return Task.WhenAll(Enumerable.Range(0, count).Select(StartNodeAsync));
    }

    private string DataOf(int node) => _places.DataOf(node) ?? Path.Combine(_directory, IdOf(node));

    private string ConfigOf(int node) => Path.Combine(_directory, $"{IdOf(node)}.conf");

    private void WriteConfig(int node, string more = "")
    {
        var members = new StringBuilder();
        for (var i = 0; i < _ports.Count; i++)
            members.AppendLine(CultureInfo.InvariantCulture, $"    {{ id = {IdOf(i)}, address = \"{Addresses[i]}\" }}");

        File.WriteAllText(ConfigOf(node), $$"""
            raft {
              cluster-id = bench
              id = {{IdOf(node)}}
              members = [
            {{members}}  ]
              data-directory = "{{DataOf(node)}}"
              {{_settings}}
              {{more}}
            }
            """);
    }
}

/// <summary>The placement of the nodes.</summary>
/// <param name="HostOf">The address at which a node listens.</param>
/// <param name="PrefixOf">The command that starts a node's command, and then is that node's process.</param>
internal sealed record Places(Func<int, string> HostOf, Func<int, string[]> PrefixOf)
{
    /// <summary>The data directory of a node that has a disk of its own; null if it has none.</summary>
    public Func<int, string?> DataOf { get; init; } = _ => null;

    /// <summary>The nodes' executable; null for this build's.</summary>
    public string? Executable { get; init; }

    public static readonly Places Here = new(_ => "127.0.0.1", _ => []);
}
