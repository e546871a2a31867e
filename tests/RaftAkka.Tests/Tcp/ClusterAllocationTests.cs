using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Support;
using RaftAkka.Tool.Up;
using Xunit.Abstractions;

namespace RaftAkka.Tests.Tcp;

/// <summary>
/// What three servers and their client allocate for a call, over real sockets and disks. The margins are
/// smaller than Akka.Remote's copies on one side of one connection. The lowest of several rounds counts,
/// because an election, a small batch or a growing queue only adds to a round.
/// </summary>
[Collection(Alone.Name)]
[Needs(Need.RealTime | Need.Sockets | Need.Machine)]
public sealed class ClusterAllocationTests(ITestOutputHelper output)
    : PatientTestKit("akka { loglevel = OFF, stdout-loglevel = OFF }")
{
    private const int Rounds = 10;
    private const int Megabyte = 1024 * 1024;

    private readonly TempFolder _folder = new();
    private readonly List<ActorSystem> _systems = [];

    [Fact]
    public async Task Writes_and_reads_stay_within_their_budgets()
    {
        var members = FreePorts.Find(3)
            .Select((port, at) => new MemberAddress(new($"n{at + 1}"), $"127.0.0.1:{port}")).ToArray();
        foreach (var member in members) StartServer(member, members);
        string[] seeds = [.. members.Select(member => member.Address)];
        await using var client = RaftClient.Start(
            StartSystem("client", port: "0"),
            new() { Cluster = new("demo"), Seeds = seeds, Timeout = Patience.Limit });

        // As in a store that has run for a while, the history is full, and reuses its memory.
        await new KeyValueClient(client).ConfigureAsync(new KeyValueSettings { HistoryBytesMax = Megabyte });
        var small = Request.Put("small"u8, new byte[256]);
        var large = Request.Put("large"u8, new byte[Megabyte]);
        var get = Request.Get("small"u8);

        Assert.InRange(await BytesEachAsync(1000, () => client.ExecuteAsync(small)), 256, 3_700);
        Assert.InRange(await BytesEachAsync(1000, () => client.QueryAsync(get)), 256, 1_400);
        Assert.InRange(await BytesEachAsync(1, () => client.ExecuteAsync(large)), Megabyte, 10 * Megabyte);
    }

    protected override void AfterAll()
    {
        foreach (var system in _systems) Shutdown(system, Patience.Limit);
        _folder.Dispose();
        base.AfterAll();
    }

    private async Task<long> BytesEachAsync(int inFlight, Func<Task> call)
    {
        var rounds = new long[Rounds];
        for (var round = 0; round < Rounds; round++)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            await Task.WhenAll(Enumerable.Range(0, inFlight).Select(_ => call()));
            rounds[round] = (GC.GetTotalAllocatedBytes(precise: true) - before) / inFlight;
        }

        output.WriteLine($"bytes for each call, by round: {string.Join(", ", rounds)}");
        return rounds.Min();
    }

    private void StartServer(MemberAddress member, MemberAddress[] members)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = new("demo"),
            Server = member.Server,
            Members = members,
            DataDirectory = Path.Combine(_folder.Path, member.Server.Value),
        };
        StartSystem("raftakka", member.Address.Split(':')[1])
            .ActorOf(RaftNode.Props(Patience.ForServer(settings), () => new KeyValueMachine()), "raft");
    }

    private ActorSystem StartSystem(string name, string port)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            """);
        _systems.Add(ActorSystem.Create(name, config.WithFallback(PatientRemoting.Default)));
        return _systems[^1];
    }
}
