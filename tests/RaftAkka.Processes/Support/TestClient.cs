using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Processes.Support;

/// <summary>A client in an actor system of its own, in the test's process.</summary>
internal sealed class TestClient : IAsyncDisposable
{
    private const string Akka = """
        akka {
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          stdout-loglevel = OFF
          loglevel = OFF
        }
        """;

    private readonly ActorSystem _system;
    private readonly RaftClientSettings _settings;

    public TestClient(string clientFile, Func<RaftClientSettings, RaftClientSettings>? change = null)
    {
        var file = RaftConfigFile.Load(clientFile);
        _settings = Patience.ForClient(file.ClientSettings());
        if (change is not null) _settings = change(_settings);
        _system = ActorSystem.Create(
            "test-client", ConfigurationFactory.ParseString(Patience.Akka + Akka)
                .WithFallback(file.Config).WithFallback(ReferenceConfig.Default));
        Raft = RaftClient.Start(_system, _settings);
        Keys = new KeyValueClient(Raft);
    }

    public ActorSystem System => _system;

    public RaftClient Raft { get; }

    public KeyValueClient Keys { get; }

    /// <summary>Waits until a majority follows one leader, and no server follows another; returns it.</summary>
    public async Task<string> LeaderAsync() =>
        (await StatusUntilAsync("a leader that a majority follows", status => status.HasQuorum)).Leader!.Value.Value;

    /// <summary>Waits until all servers answer and name the same leader.</summary>
    public Task<ClusterStatus> SettledAsync() => StatusUntilAsync(
        "every server answers and follows one leader",
        status => status.HasQuorum && status.Servers.All(server => server.Status?.View.Leader == status.Leader));

    /// <summary>Connects to one server alone.</summary>
    public async Task<RawReader> AskAloneAsync(string server)
    {
        var status = await Raft.StatusAsync(Patience.Limit);
        var address = status.Servers.Single(member => member.Server?.Value == server).Address;
        return await RawReader.ConnectAsync(_system, _settings, address);
    }

    public async ValueTask DisposeAsync()
    {
        await Raft.StopAsync();
        await _system.Terminate();
    }

    // StatusAsync would wait for its whole limit if a server or a seed is dead, and keep the first answers of the others.
    private async Task<ClusterStatus> StatusUntilAsync(string what, Func<ClusterStatus, bool> holds)
    {
        var status = await Raft.AskAsync(new StatusCall(Patience.Limit) { Until = holds }, CancellationToken.None);
        return holds(status) ? status : throw new TimeoutException($"Not in time: {what}. Seen last: {status}");
    }
}
