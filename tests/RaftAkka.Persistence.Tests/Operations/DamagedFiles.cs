using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>Real servers with their state in RocksDB, whose files a test damages.</summary>
public abstract class DamagedFiles : IAsyncLifetime, IDisposable
{
    private const int Values = 12;

    private readonly TempFolder _folder = new();
    private readonly Dictionary<int, IHost> _hosts = [];
    private string[] _addresses = [];

    protected bool Heals { get; set; } = true;

    protected TimeSpan ScrubInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The error with which the first server has stopped.</summary>
    protected Exception? Failure =>
        ((HostedServer)_hosts[1].Services.GetRequiredService<IRaftServer>()).Failure;

    protected RaftClient Client => _hosts[1].Services.GetRequiredService<RaftClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Values.Select(host => host.StopAsync()));
        foreach (var host in _hosts.Values) host.Dispose();
    }

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static void Flip(string file, long? at = null)
    {
        using var stream =
            new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        stream.Position = at ?? stream.Length / 2;
        var old = stream.ReadByte();
        stream.Position--;
        stream.WriteByte((byte)(old ^ 1));
    }

    /// <summary>Starts a cluster and fills it, until the logs no longer have their first entries.</summary>
    protected async Task BeginAsync(int servers)
    {
        _addresses = [.. FreePorts.Find(servers).Select(port => $"127.0.0.1:{port}")];
        await Task.WhenAll(Enumerable.Range(1, servers).Select(StartAsync));
        for (var number = 1; number <= Values; number++)
        {
            await Client.ExecuteAsync(ValueOf(number), Patience.Limit);
            if (number % 4 != 0) continue;

            for (var server = 1; server <= servers; server++)
            {
                await AsksForAsync(server, number);
                await Client.TakeSnapshotAsync(_addresses[server - 1], Patience.Limit);
            }
        }
    }

    protected string PathOf(int server, string name = "") => Path.Combine(_folder[$"n{server}"], name);

    protected string Newest(int server, string folder, string pattern) =>
        Directory.GetFileSystemEntries(PathOf(server, folder), pattern).Max(StringComparer.Ordinal)!;

    protected string TableOf(int server) =>
        Directory.GetFiles(Newest(server, "state", "checkpoint-*"), "*.sst").Min(StringComparer.Ordinal)!;

    protected Task<ServerStatus?> StatusAsync(int server, string what, Func<ServerStatus, bool> holds) =>
        Within.Eventually(
            what,
            async () => (await Client.StatusAsync()).Servers
                .FirstOrDefault(one => one.Address == _addresses[server - 1])?.Status,
            status => status is not null && holds(status));

    /// <summary>The server has no problem, and every value, under its first id.</summary>
    protected async Task IsSoundAsync(int server)
    {
        var status = await StatusAsync(
            server, "it is sound", status =>
                status is { Problems.Count: 0, Role: ServerRole.Leader or ServerRole.Follower });
        Assert.Equal($"n{server}", status!.Server.Value);
        for (var number = 1; number <= Values; number++) await AsksForAsync(server, number);
        if (_addresses.Length > 1)
            await Within.Eventually(
                "all are equal", () => new RaftAdminClient(Client).VerifyAsync(), all => all.AreEqual);
    }

    /// <summary>Leaves its client running, whose session would end with an entry.</summary>
    protected Task StopServerAsync(int server) =>
        _hosts[server].Services.GetRequiredService<IRaftServer>().StopAsync();

    protected async Task RestartAsync(int server, Action? meanwhile = null)
    {
        await _hosts[server].StopAsync();
        _hosts[server].Dispose();
        meanwhile?.Invoke();
        await StartAsync(server);
    }

    private static byte[] ValueOf(int number)
    {
        var value = new byte[20_000];
        new Random(number).NextBytes(value);
        value[0] = (byte)number;
        return value;
    }

    private async Task AsksForAsync(int server, int number)
    {
        var value = await Client.QueryAsync(new[] { (byte)number }, timeout: Patience.Limit);
        Assert.True(value.Span.SequenceEqual(ValueOf(number)), $"value {number}");
        var all = await Client.StatusAsync(Patience.Limit);
        var committed = all.Servers.Max(member => member.Status?.CommitIndex);
        await StatusAsync(server, "it has applied the value", status => status.AppliedIndex >= committed);
    }

    private Task StartAsync(int server)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddRaft(raft =>
        {
            (raft.Cluster, raft.Server, raft.DataDirectory) = ("damaged", $"n{server}", PathOf(server));
            for (var member = 1; member <= _addresses.Length; member++)
                raft.Members[$"n{member}"] = _addresses[member - 1];
            raft.StateMachine = () => new ByFirstByte();
            raft.Tune = settings =>
                settings with { SnapshotKeepEntries = 0, Heals = Heals, ScrubInterval = ScrubInterval };
        });
        return (_hosts[server] = builder.Build()).StartAsync();
    }

    /// <summary>Stores each command under its first byte.</summary>
    private sealed class ByFirstByte : IDiskStateMachine
    {
        private IStateWriter _state = null!;

        public IStorageEngine CreateEngine(string directory) => new RocksDbEngine(directory);

        public void Open(IStateWriter state) => _state = state;

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            _state.Put(command.Body.Span[..1], command.Body.Span);
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
            view.Find(query.Span);
    }
}
