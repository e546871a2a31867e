using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Backups;
using RaftAkka.KeyValue;
using RaftAkka.Operations;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>Empty servers that must not found a cluster.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class RefusedStartTests
{
    [Fact]
    public async Task A_server_that_sees_backups_does_not_vote_for_an_empty_one_that_sees_none()
    {
        await using var cluster = new BackedUpCluster(2, listsMembers: true);
        Directory.CreateDirectory(cluster.Target);
        new SampleBackups(new FolderTarget(cluster.Target)).WriteAll();

        await Task.WhenAll(
            cluster.StartAsync(0, target: $"{cluster.Target}-unshared"), cluster.StartAsync(1));

        await cluster.LogsAsync(1, "has backups, so it bootstraps no new cluster");
        await Within.Eventually(
            "n0 is refused",
            async () => string.Join(
                ' ', (await cluster.Client(0).StatusAsync()).Servers.SelectMany(one => one.Problems)),
            problems => problems.Contains("which refuses", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_time_that_was_left_in_the_settings_does_not_undo_later_writes()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.FoundAsync();
        cluster.Restore = BackupCatalogue.Text(await cluster.BackedUpAsync());
        await cluster.Store().PutAsync("bad", "1");
        await cluster.BackedUpAsync();

        await cluster.LoseAsync(0);
        await cluster.StartAsync(0);
        Assert.Null(await cluster.Store().GetAsync("bad"));
        await cluster.BackedUpAsync();

        await cluster.LoseAsync(0);
        await cluster.StartAsync(0);
        await cluster.LogsAsync(0, "the node stops: It could not restore the backups");
        Assert.Contains("have later writes", cluster.Log(0));
    }

    [Fact]
    public async Task A_server_that_still_has_its_data_serves_and_reports_that_it_ignores_a_time()
    {
        const string Ignored = "continues with that, and restores nothing";
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.FoundAsync();
        cluster.Restore = BackupCatalogue.Text(await cluster.BackedUpAsync());
        await cluster.Store().PutAsync("bad", "1");

        await cluster.StopAsync(0);
        await cluster.StartAsync(0);
        Assert.NotNull(await cluster.Store().GetAsync("bad"));
        var health = await cluster.HealthAsync(0);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains(health.Entries.Values, check => $"{check.Description}".Contains(Ignored));

        await cluster.LoseAsync(0);
        await cluster.StartAsync(0);
        Assert.Null(await cluster.Store().GetAsync("bad"));
        health = await cluster.HealthAsync(0);
        Assert.DoesNotContain(health.Entries.Values, check => $"{check.Description}".Contains(Ignored));
    }

    // A follower has such a directory while a restored leader sends it the log.
    [Fact]
    public async Task A_part_of_a_restored_state_founds_no_cluster()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await cluster.FoundAsync();
        await cluster.BackedUpAsync();
        await cluster.LoseAsync(0);
        new DirectoryRestore(new FolderTarget(cluster.Target)).Run(
            cluster.DirectoryOf(0), new("n0"), default);
        File.Delete(Path.Combine(cluster.DirectoryOf(0), SnapshotFileNames.Directory, RestoreNote.Name));

        await cluster.StartAsync(0);

        await cluster.LogsAsync(0, "its data was not restored from there");
    }

    [Fact]
    public async Task No_cluster_is_founded_until_the_target_answers()
    {
        await using var cluster = new BackedUpCluster(1, listsMembers: true);
        await File.WriteAllTextAsync(cluster.Target, "no folder");
        await cluster.StartAsync(0);
        await cluster.LogsAsync(0, "The backup target failed");
        Assert.Null((await cluster.Client(0).StatusAsync(Patience.Limit)).Leader);

        File.Delete(cluster.Target);

        await cluster.Store().PutAsync("first", "1");
    }
}
