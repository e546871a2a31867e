using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>The client verbs against the two servers that are left of five.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class NoMajorityTests(NoMajorityTests.Servers servers) : IClassFixture<NoMajorityTests.Servers>
{
    private readonly string[] _config = ["--config", servers.Cluster.ClientFile];

    [Fact]
    public async Task The_status_shows_the_remaining_servers_and_no_quorum()
    {
        var ended = await Within.Eventually(
            "the rest knows that it is no quorum",
            () => EmbeddedTool.RunAsync(["status", .. _config, "--timeout", "1s"]),
            ended => ended.Status == 3
                && ended.Out.Contains("2 of 5 servers answer", StringComparison.Ordinal));

        Assert.StartsWith("NO QUORUM", ended.Out, StringComparison.Ordinal);
        Assert.Equal(
            3, ended.Out.Split('\n').Count(line => line.Contains(" unreachable ", StringComparison.Ordinal)));
        var put = await RunningTool.RunAsync(["put", "k", "v", .. _config, "--timeout", "1s"]);
        Assert.Equal(3, put.Status);
    }

    [Fact]
    public async Task Only_stale_reads_are_answered()
    {
        var stale = await EmbeddedTool.RunAsync(["get", "key", .. _config, "--consistency", "stale"]);
        var linearizable =
            await EmbeddedTool.RunAsync(["get", "key", .. _config, "--from", "any", "--timeout", "2s"]);

        Assert.Equal((0, "value"), (stale.Status, stale.Out));
        Assert.Equal((3, ""), (linearizable.Status, linearizable.Out));
        Assert.True(servers.Cluster["n4"].IsRunning && servers.Cluster["n5"].IsRunning);
    }

    [Fact]
    public async Task A_backup_fails_and_leaves_no_file()
    {
        using var folder = new TempFolder();

        var ended = await EmbeddedTool.RunAsync(
            ["backup", folder["b"], "--server", "n4", .. _config, "--timeout", "4s"]);

        Assert.NotEqual(0, ended.Status);
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder["."]));
        Assert.DoesNotContain("   at ", ended.Error, StringComparison.Ordinal);
    }

    /// <summary>Five servers have applied a write. Then three of them are killed.</summary>
    public sealed class Servers : IAsyncLifetime
    {
        internal Cluster Cluster { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Cluster = await Cluster.StartAsync();
            await using var client = new TestClient(Cluster.ClientFile);
            await client.Keys.PutAsync("key", "value");
            var written = (await client.SettledAsync()).Servers.Max(one => one.Status!.AppliedIndex.Value);
            await Within.Eventually(
                "all servers have applied the write", () => client.Raft.StatusAsync(Patience.Limit),
                status => status.Servers.All(server => server.Status?.AppliedIndex.Value >= written));
            await Within.Eventually(
                "a server answers a stale read",
                () => EmbeddedTool.RunAsync(
                    "get", "key", "--config", Cluster.ClientFile, "--consistency", "stale", "--from", "any"),
                ended => ended is { Status: 0, Out: "value" });

            await Cluster.KillAsync(["n1", "n2", "n3"]);
        }

        public Task DisposeAsync()
        {
            Cluster?.Dispose();
            return Task.CompletedTask;
        }
    }
}
