using Akka.Hosting;
using RaftAkka.Coordination;
using RaftAkka.KeyValue;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Guarantees;

[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class LinkDefaultsTests
{
    [Fact]
    public async Task A_hosted_server_derives_its_pause_keeps_appended_settings_and_reports_its_links()
    {
        const string Later = """
            akka.coordination.lease.raft.heartbeat-timeout = 70 s
            akka.cluster.split-brain-resolver.stable-after = 200 s
            """;
        using var folder = new TempFolder();
        await using var node = await HostedNode.StartAsync(akka => akka
            .WithRaftCluster(folder.Path)
            .AddHocon(Later, HoconAddMode.Prepend)
            .AddHocon("akka.remote.retry-gate-closed-for = 3 s", HoconAddMode.Append));

        var remote = node.System.Settings.Config.GetConfig("akka.remote");
        var pause = remote.GetTimeSpan("transport-failure-detector.acceptable-heartbeat-pause");
        Assert.Equal((70, 3), (pause.TotalSeconds, remote.GetTimeSpan("retry-gate-closed-for").TotalSeconds));

        var store = RaftLeases.Get(node.System).Store.Client;
        await Within.Eventually(
            "it reports", () => store.ListAsync("akka/leases/#cluster/shop/links/").ToListAsync().AsTask(),
            reports => reports is [{ ValueText: "server" }]);
    }
}
