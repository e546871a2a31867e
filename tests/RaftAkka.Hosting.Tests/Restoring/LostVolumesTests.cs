using RaftAkka.Backups;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>Servers that have lost their directories, beside their backups.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LostVolumesTests
{
    private const string Restored = "It has restored group raft of cluster shop";

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Empty_servers_refuse_to_found_and_come_back_with_one_setting_that_can_stay_on()
    {
        await using var cluster = new BackedUpCluster(3);
        await cluster.FoundAsync();
        await cluster.Store().PutAsync("early", "1");
        await cluster.BackedUpAsync();
        await cluster.Store().PutAsync("late", "2");
        var token = (await cluster.Store().GetAsync("late"))!.ModRevision;
        await cluster.BackedUpAsync();

        await cluster.LoseAsync(0, 1, 2);
        var refusal = await Assert.ThrowsAnyAsync<RaftClientException>(cluster.FoundAsync);
        Assert.Contains("set backup.restore = latest", refusal.Message);

        await cluster.StopAllAsync();
        cluster.Restore = "latest";
        await cluster.StartAllAsync();
        await cluster.Store().PutAsync("new", "3");
        Assert.Equal(token, (await cluster.Store(1).GetAsync("late"))!.ModRevision);
        Assert.True((await cluster.Store(2).GetAsync("new"))!.ModRevision > token + 1_000_000);
        await cluster.LogsAsync(0, Restored);

        // The new cluster continues the target.
        await cluster.BackedUpAsync();
        Assert.True(cluster.Backups.Histories.Count > 1);

        await cluster.LoseAsync(0);
        await cluster.StartAsync(0);
        await cluster.LogsAsync(0, "has admitted this server");
        Assert.NotNull(await cluster.Store().GetAsync("new"));
        Assert.DoesNotContain(Restored, cluster.Log(0));
    }

    [Theory, InlineData(1), InlineData(3)]
    [Needs(Need.LongRun)]
    public async Task A_restore_by_command_starts_with_the_setting_of_the_production_checklist(int size)
    {
        await using var cluster = new BackedUpCluster(size, listsMembers: true);
        await cluster.FoundAsync();
        await cluster.Store().PutAsync("early", "1");
        await cluster.BackedUpAsync();
        await cluster.LoseAsync([.. Enumerable.Range(0, size)]);

        cluster.Joins = true;
        new DirectoryRestore(new FolderTarget(cluster.Target))
            .Run(cluster.DirectoryOf(0), new("n0"), default);
        await cluster.StartAllAsync();

        Assert.NotNull(await cluster.Store(size - 1).GetAsync("early"));
        await cluster.BackedUpAsync();
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Joining_servers_with_a_file_under_a_new_name_say_how_they_start()
    {
        await using var cluster = new BackedUpCluster(3, listsMembers: true);
        int[] all = [0, 1, 2];
        await cluster.FoundAsync();
        await cluster.BackedUpAsync();
        await cluster.LoseAsync(all);
        var file = Path.Combine(cluster.Target, cluster.Backups.RestorableRuns.First().FullBackups[0].Path);
        (cluster.Name, cluster.Joins) = ("renamed", true);
        foreach (var server in all)
            Restoration.Run(file, cluster.DirectoryOf(server), new(cluster.Name), new($"n{server}"));

        await Task.WhenAll(all.Select(server => cluster.StartAsync(server, target: "off")));
        await cluster.LogsAsync(0, "start them once with raft.join = off");

        await cluster.StopAllAsync();
        cluster.Joins = false;
        await Task.WhenAll(all.Select(server => cluster.StartAsync(server, target: "off")));
        await cluster.Store().PutAsync("new", "1");
        Assert.NotNull(await cluster.Store(2).GetAsync("new"));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task One_server_that_is_restored_to_a_time_ignores_the_old_cluster_and_then_replaces_it()
    {
        await using var cluster = new BackedUpCluster(3, listsMembers: true);
        await cluster.FoundAsync();
        await cluster.Store().PutAsync("good", "1");
        var beforeDeploy = await cluster.BackedUpAsync();
        await cluster.Store().PutAsync("bad", "2");
        await cluster.BackedUpAsync();

        await cluster.LoseAsync(2);
        new DirectoryRestore(new FolderTarget(cluster.Target)) { Goal = new RestoreGoal.Time(beforeDeploy) }
            .Run(cluster.DirectoryOf(2), new ServerId("n2"), default);
        await cluster.StartAsync(2);
        await cluster.LogsAsync(2, "still runs the cluster of those backups");

        // The setting of the others must not overrule the operator's restore.
        await cluster.StopAsync(2);
        await cluster.LoseAsync(0, 1);
        cluster.Restore = "latest";
        await cluster.StartAllAsync();

        Assert.NotNull(await cluster.Store().GetAsync("good"));
        Assert.Null(await cluster.Store().GetAsync("bad"));
    }
}
