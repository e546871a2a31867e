using RaftAkka.Processes.Support;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Testing.Network;

namespace RaftAkka.Processes;

/// <summary>Tests that stop no server, and so share one cluster. Each has its own keys.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class ThreeServersTests(SharedCluster servers) : IClassFixture<SharedCluster>
{
    private const int Some = 50;

    private readonly Cluster _cluster = servers.Cluster;

    [Fact]
    public async Task Leadership_is_transferred_from_server_to_server_under_load()
    {
        await using var client = new TestClient(_cluster.ClientFile);
        var recorder = new Recorder(client.Keys);
        await client.SettledAsync();

        // A transfer fails if another server leads then.
        var history = await recorder.DuringEachAsync(_cluster.Ids, Some, async id =>
        {
            var ended = await EmbeddedTool.RunAsync("transfer", id, "--config", _cluster.ClientFile);
            Assert.True(ended.Status == 0, ended.Out + ended.Error);
        });

        AssertHistory.IsLinearizable(history);
    }

    [Fact]
    public async Task Any_server_answers_linearizable_reads()
    {
        await using var client =
            new TestClient(_cluster.ClientFile, given => given with { ReadFrom = ReadFrom.Any });
        for (var number = 0; number < 100; number++)
        {
            await client.Keys.PutAsync("key", $"{number}");
            Assert.Equal($"{number}", (await client.Keys.GetAsync("key"))?.ValueText);

            // The third server may not have the first write yet, but none has a later one.
            var stale = await client.Keys.WithReads(ReadConsistency.Stale).GetAsync("key");
            Assert.Contains(stale?.ValueText ?? "0", Enumerable.Range(0, number + 1).Select(n => $"{n}"));
        }

        await Within.Eventually(
            "a stale read has the last write",
            () => client.Keys.WithReads(ReadConsistency.Stale).GetAsync("key"),
            found => found?.ValueText == "99");
    }

    [FactOn(Systems.WithLoopbackRange)]
    public async Task A_connection_under_a_servers_name_must_come_from_its_address()
    {
        using var stranger = await Stranger.ConnectAsync(_cluster.PortOf("n1"), host: "127.0.0.9");

        await stranger.SendAsync(AkkaFrames.HandshakeOf("raftakka", "127.0.0.1", _cluster.PortOf("n2")));
        await stranger.ClosedAsync();

        await _cluster["n1"].ComplainsAsync("but connects from 127.0.0.9");
    }
}
