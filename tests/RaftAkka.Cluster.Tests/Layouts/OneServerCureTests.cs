using Akka.Hosting;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Tests.Layouts;

/// <summary>Does what a refusal or the manual says, and then recovers the events.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class OneServerCureTests : IAsyncLifetime, IDisposable
{
    private readonly Site _site = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _site.StopAsync();

    public void Dispose() => _site.Dispose();

    [Fact]
    public async Task A_journal_moves_into_the_folder_of_a_cluster()
    {
        await _site.DepositAsync(Journal);
        await AssertRefusedAsync(Cluster, $"move its files and folders into {_site["data/journal"]}");

        _site.Move("data", "data/journal");

        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
    }

    [Fact]
    public async Task A_cluster_takes_the_directory_above_a_folder_called_journal()
    {
        await _site.DepositAsync(akka => akka.WithRaftPersistence(_site["data/journal"]));
        await AssertRefusedAsync(
            akka => akka.WithRaftCluster(_site["data/journal"]), $"set data-directory to {_site["data"]}.");

        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
    }

    [Fact]
    public async Task The_journal_of_a_cluster_serves_alone_and_a_new_one_begins_elsewhere()
    {
        await _site.DepositAsync(Cluster);
        await AssertRefusedAsync(
            Journal, $"set data-directory to {_site["data/journal"]}, and cluster-id to shop");

        await using var alone = Site.Plain(_site["data/journal"], "cluster-id = shop");
        Assert.Equal([Site.Deposit], await alone.RecoverAsync(Site.Account));
        Assert.Empty(await _site.RecoverAsync(akka => akka.WithRaftPersistence(_site["other"])));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_import_into_a_new_folder_serves_the_cluster(bool hasStartedBefore)
    {
        await _site.SaveCopiesAsync();
        if (hasStartedBefore)
        {
            await _site.RecoverAsync(Cluster);
            Directory.Delete(_site["data/journal"], recursive: true);
        }

        await new JournalTool("--data", _site["data/journal"]).LinesAsync("import", _site["export"]);

        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
    }

    [Theory]
    [InlineData(false, "akka.raft-cluster.cluster-id = journal-2")]
    [InlineData(true, "akka.persistence.journal.raft.cluster-id = journal-2")]
    public async Task A_restored_journal_needs_its_cluster_id(bool hasStartedBefore, string setting)
    {
        await _site.SaveCopiesAsync();
        if (hasStartedBefore)
        {
            await _site.RecoverAsync(Cluster);
            Directory.Delete(_site["data/journal"], recursive: true);
        }

        await _site.RestoreAsync("data/journal");
        await AssertRefusedAsync(Cluster, setting);

        Assert.Equal(
            [Site.Deposit],
            await _site.RecoverAsync(akka => Cluster(akka.AddHocon(setting, HoconAddMode.Prepend))));
    }

    [Fact]
    public async Task A_restored_backup_is_exported_and_stays_as_it_is()
    {
        await _site.SaveCopiesAsync();
        await _site.RestoreAsync("copy", id: "n2");
        var before = Directory.GetFileSystemEntries(_site["copy"], "*", SearchOption.AllDirectories);

        await new JournalTool("--data", _site["copy"]).LinesAsync("export", _site["again"]);
        await new JournalTool("--data", _site["data/journal"]).LinesAsync("import", _site["again"]);

        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
        Assert.Equal(before, Directory.GetFileSystemEntries(_site["copy"], "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_restored_backup_changes_only_after_its_first_start()
    {
        await _site.SaveCopiesAsync();
        await _site.RestoreAsync("data");
        var tool = new JournalTool("--data", _site["data"]);
        await tool.FailsAsync(2, "Start its server once", "erase", Site.Account);
        await tool.FailsAsync(2, "Start its server once", "purge");
        await tool.FailsAsync(2, "Start its server once", "projections", "remove", "sales");

        await using (var first = Site.Plain(_site["data"], "cluster-id = journal-2"))
            Assert.Equal([Site.Deposit], await first.RecoverAsync(Site.Account));

        await tool.LinesAsync("erase", Site.Account);
        Assert.Empty(await tool.LinesAsync("ids"));
    }

    [Fact]
    public async Task The_tool_opens_a_journal_whose_group_has_another_name()
    {
        await using (var named = Site.Plain(_site["data"], "group = events"))
            await named.WriteAsync(Site.Account, Site.Deposit);

        Assert.Equal([Site.Account], await new JournalTool("--data", _site["data"]).LinesAsync("ids"));
    }

    [Fact]
    public async Task An_empty_journal_that_an_earlier_release_began_inside_the_users_is_refused()
    {
        await _site.DepositAsync(Journal);
        await _site.RecoverAsync(akka => akka.WithRaftCluster(_site["new"]));
        Directory.Move(_site["new/journal"], _site["data/journal"]);
        Directory.Move(_site["new/leases"], _site["data/leases"]);

        await AssertRefusedAsync(Cluster, $"First move {_site["data/journal"]} and {_site["data/leases"]}");
        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Journal));

        Directory.Move(_site["data/journal"], _site["new/journal"]);
        Directory.Move(_site["data/leases"], _site["new/leases"]);
        _site.Move("data", "data/journal");
        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
    }

    [Fact]
    public async Task Two_journals_with_events_both_open_and_name_each_other()
    {
        await _site.DepositAsync(akka => akka.WithRaftCluster(_site["new"]));
        await using (var old = Site.Plain(_site["data"])) await old.WriteAsync(Site.Account, "old");
        Directory.Move(_site["new/journal"], _site["data/journal"]);
        Directory.Move(_site["new/leases"], _site["data/leases"]);

        Assert.Equal([Site.Deposit], await _site.RecoverAsync(Cluster));
        Assert.Equal(["old"], await _site.RecoverAsync(Journal));
        await new JournalTool("--data", _site["data"])
            .FailsAsync(0, $"{_site["data/journal"]} has another journal", "ids");
        await new JournalTool("--data", _site["data/journal"])
            .FailsAsync(0, $"{_site["data"]} has another journal", "ids");
    }

    private void Journal(AkkaConfigurationBuilder akka) => akka.WithRaftPersistence(_site["data"]);

    private void Cluster(AkkaConfigurationBuilder akka) => akka.WithRaftCluster(_site["data"]);

    private async Task AssertRefusedAsync(Action<AkkaConfigurationBuilder> configure, string cure)
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => _site.StartAsync(configure));
        Assert.Contains(cure, refusal.Message, StringComparison.Ordinal);
    }
}
