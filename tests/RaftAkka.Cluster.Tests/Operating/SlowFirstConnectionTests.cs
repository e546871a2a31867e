using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>The search of <c>raftakka-journal status</c> has ended before any server answered.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SlowFirstConnectionTests : IAsyncLifetime, IDisposable
{
    private readonly OperatedShop _shop = new() { Servers = 1 };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.StopAllAsync();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task The_status_still_has_both_groups_with_or_without_the_name_of_the_cluster()
    {
        await _shop.StartAsync(0);
        await _shop.AwaitVotersAsync(1);

        await FindsBothGroupsAsync(new ClusterId("shop"));
        await FindsBothGroupsAsync(cluster: null);
    }

    private async Task FindsBothGroupsAsync(ClusterId? cluster)
    {
        var target = new ClientTarget([_shop.Addresses[0]], ConfigFile: null, cluster, Patience.Limit);
        var console = new ToolConsole(Stream.Null, Stream.Null, Stream.Null);
        await using var finder = new GroupFinder(target, console);

        var status = await GroupStatus.AskAsync(finder, new([finder.First], Silence: "No answer."), default);

        Assert.Null(status.Groups.Silence);
        Assert.Equal([true, true], status.Reports.Select(report => report.Serves));
    }
}
