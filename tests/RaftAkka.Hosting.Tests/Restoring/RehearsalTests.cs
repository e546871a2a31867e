using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Backups;
using RaftAkka.KeyValue;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>An empty server of cluster "staging" starts beside the backups of cluster "shop".</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RehearsalTests
{
    [Fact]
    [Needs(Need.LongRun)]
    public async Task Only_a_source_cluster_lets_it_restore_them()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.FoundAsync();
        await cluster.Store().PutAsync("order", "1");
        var time = BackupCatalogue.Text(await cluster.BackedUpAsync());

        await RehearseAsync(cluster, "latest", source: null);
        await cluster.LogsAsync(0, "set backup.source-cluster = shop");

        await RehearseAsync(cluster, time, source: "billing");
        await cluster.LogsAsync(0, "set backup.source-cluster = shop");

        await RehearseAsync(cluster, time, source: null);
        await cluster.LogsAsync(0, "set backup.source-cluster = shop");

        await RehearseAsync(cluster, time, source: "shop");
        Assert.NotNull(await cluster.Store().GetAsync("order"));
    }

    private static async Task RehearseAsync(BackedUpCluster cluster, string restore, string? source)
    {
        await cluster.LoseAsync(0);
        cluster.Restore = restore;
        cluster.More = raft => raft.Services.PostConfigure<RaftOptions>(options =>
        {
            options.Cluster = "staging";
            options.Tune = settings => settings with { BackupSourceCluster = source };
        });
        await cluster.StartAsync(0);
    }
}
