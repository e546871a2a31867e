using Akka.Event;
using Akka.Hosting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class FirstStartTests : IDisposable
{
    // A self-test of the lease would fail before the servers say what they wait for.
    private const string Settings = """
        akka.loglevel = INFO
        akka.coordination.lease.raft.lease-operation-timeout = 100 ms
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, "which then bootstrap it", LogLevel.InfoLevel)]
    [InlineData(false, "run 'raftakka-journal init --cluster shop --seed", LogLevel.WarningLevel)]
    public async Task A_server_that_waits_for_the_others_only_warns_and_advises_init_if_that_is_needed(
        bool autoInitialize, string expected, LogLevel level)
    {
        var addresses = FreePorts.Find(2).Select(port => $"127.0.0.1:{port}").ToList();
        await using var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(Settings, HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.Address) = (_folder.Path, addresses[0]);
                options.AutoInitialize = autoInitialize;
                addresses.ForEach(options.Servers.Add);
            }));

        var waiting = await Within.Eventually(
            "both groups wait",
            () => Task.FromResult(node.Events.Where(SaysItWaits).ToList()),
            lines => lines.Count >= 2);

        Assert.DoesNotContain("self-test", await node.ReadLogAsync(), StringComparison.Ordinal);
        Assert.All(waiting, line => Assert.Contains(expected, $"{line.Message}", StringComparison.Ordinal));
        Assert.All(waiting, line => Assert.Equal(level, line.LogLevel()));
    }

    private static bool SaysItWaits(LogEvent line) =>
        $"{line.Message}".Contains("belongs to no cluster", StringComparison.Ordinal);
}
