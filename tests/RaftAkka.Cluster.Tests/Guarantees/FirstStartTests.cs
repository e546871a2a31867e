using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

public sealed class FirstStartTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData(true, "the application then founds it"), InlineData(false, "run 'raftakka init'")]
    public async Task A_server_that_waits_for_the_others_only_advises_init_if_it_is_needed(
        bool autoInitialize, string expected)
    {
        var addresses = FreePorts.Find(2).Select(port => $"127.0.0.1:{port}").ToList();
        await using var node = await HostedNode.StartAsync(akka => akka.WithRaftCluster(options =>
        {
            (options.DataDirectory, options.Address) = (_folder.Path, addresses[0]);
            options.AutoInitialize = autoInitialize;
            addresses.ForEach(options.Servers.Add);
        }));

        var waiting = await Within.Eventually(
            "both groups wait",
            () => Task.FromResult(node.Log
                .Where(line => line.Contains("belongs to no cluster", StringComparison.Ordinal)).ToList()),
            lines => lines.Count >= 2);

        Assert.All(waiting, line => Assert.Contains(expected, line, StringComparison.Ordinal));
    }
}
