using RaftAkka.Campaigns.Fleet;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Benchmarks.Peers;

/// <summary>RaftAkka: three processes of the executable, one client in this process.</summary>
internal sealed class RaftAkkaPeer : IPeer
{
    public static readonly PeerKind Kind = new(
        "RaftAkka", StartAsync, "three 'raftakka node' processes, default settings; one RaftClient in an actor system");

    public static readonly PeerKind KindWithTls = new(
        "RaftAkka-TLS", async () => new RaftAkkaPeer(await NodeFleet.StartWithTlsAsync()), $"{Kind.How}; mutual TLS");

    public static readonly PeerKind KindWithLeases = new(
        "RaftAkka-lease", async () => new RaftAkkaPeer(await NodeFleet.StartAsync(count: 3, "reads = lease")),
        $"{Kind.How}; but raft.reads = lease")
    {
        DiffersInWrites = false,
    };

    private readonly NodeFleet _fleet;
    private readonly RaftTarget _target;

    private RaftAkkaPeer(NodeFleet fleet)
    {
        _fleet = fleet;
        _target = fleet.StartClients(new BenchSettings { InFlight = 1000 });
    }

    public string Name => Kind.Name;

    public IEnumerable<(string Name, int Process)> Processes => _fleet.Processes;

    public IBenchTarget Target => _target;

    /// <summary>Servers of another executable, such as an older release or the native build.</summary>
    public static PeerKind KindOf(string executable) => new(
        executable,
        async () => new RaftAkkaPeer(await NodeFleet.StartAsync(3, places: Places.Here with { Executable = Path.GetFullPath(executable) })),
        "three of its 'node' processes, default settings; the client of this build");

    public static async Task<IPeer> StartAsync() => new RaftAkkaPeer(await NodeFleet.StartAsync(count: 3));

    public async ValueTask DisposeAsync()
    {
        await _target.DisposeAsync();
        _fleet.Dispose();
    }
}
