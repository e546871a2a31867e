using RaftAkka.TestKit;
using Xunit;

namespace Manual;

[Needs(Need.RealTime)]
public sealed class VisitMachineTests
{
    [Fact]
    public async Task The_visits_outlast_a_crash_of_all_servers()
    {
        var page = "/prices"u8.ToArray();
        await using var cluster = await RaftTestCluster.StartAsync(() => new VisitMachine());
        await cluster.Client.ExecuteAsync(page);
        await cluster.Client.TakeSnapshotAsync((await cluster.WaitForLeaderAsync()).Address);
        await cluster.Client.ExecuteAsync(page);

        foreach (var server in cluster.Servers) server.Kill();
        foreach (var server in cluster.Servers) server.Start();

        Assert.Equal(2, BitConverter.ToInt64((await cluster.Client.QueryAsync(page)).Span));
    }
}
