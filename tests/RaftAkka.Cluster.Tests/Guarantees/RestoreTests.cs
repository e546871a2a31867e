using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Backups;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.JournalTesting;
using RaftAkka.KeyValue;
using RaftAkka.Operations;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>An application whose directory is lost, with and without backups.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RestoreTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private long _revision;   // Of the leases' store, at the end of the last run.

    private string Target => _folder["backups"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_empty_node_refuses_to_start_beside_backups_and_the_setting_restores_its_events()
    {
        await AddAndBackUpAsync(options => options.DataDirectory = _folder["lost"]);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(
            () => AddAsync(options => options.DataDirectory = _folder["new"]));
        Assert.Contains("set backup.restore = latest", refusal.ToString());

        var count = await AddAsync(options =>
            (options.DataDirectory, options.BackupRestore, options.AutoInitialize) =
            (_folder["new"], "latest", false));
        Assert.Equal(2, count);
    }

    [Fact]
    public async Task Without_auto_initialize_an_empty_target_is_no_first_start()
    {
        Directory.CreateDirectory(Target);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => AddAsync(options =>
            (options.DataDirectory, options.BackupRestore, options.AutoInitialize) =
            (_folder["new"], "latest", false)));

        Assert.Contains("has no restorable backup", refusal.ToString());
    }

    [Fact]
    public async Task One_command_restores_both_groups_and_a_rehearsal_leaves_the_backups_alone()
    {
        await AddAndBackUpAsync(options => options.DataDirectory = _folder["original"]);
        using var target = new FolderTarget(Target);
        var before = target.List("", default);

        new DirectoryRestore(target) { Cluster = new("rehearsal"), FoldersOf = GroupFolders.Of }
            .Run(_folder["copy"], new("n1"), default);

        var count = await AddAsync(options =>
        {
            (options.DataDirectory, options.Cluster) = (_folder["copy"], "rehearsal");
            options.AutoInitialize = false;
            options.Servers.Add($"127.0.0.1:{FreePorts.Find(1)[0]}");
        });
        Assert.Equal(2, count);
        var lines = await new JournalTool().LinesAsync("backups", "check", Target);
        Assert.Equal(2, lines.Count(line => line.StartsWith("replayed: ", StringComparison.Ordinal)));
        Assert.Equal(before, target.List("", default));
    }

    [Theory, InlineData("raft", "leases"), InlineData("leases", "raft")]
    public async Task A_target_with_only_one_group_is_refused(string missing, string present)
    {
        Directory.CreateDirectory(Target);
        new SampleBackups(new FolderTarget(Target), present).WriteAll();

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => AddAsync(
            options => (options.DataDirectory, options.BackupRestore) = (_folder["new"], "latest")));

        Assert.Contains($"has backups of group {present}, but none of group {missing}", refusal.ToString());
    }

    [Fact]
    public async Task Tokens_grow_when_the_leases_begin_empty_beside_a_restored_journal()
    {
        await AddAndBackUpAsync(options => options.DataDirectory = _folder["lost"]);
        var before = _revision;

        Directory.Delete(Path.Combine(Target, "leases"), recursive: true);
        var journal = Path.Combine(_folder["new"], "journal");
        using var target = new FolderTarget(Target);
        new DirectoryRestore(target) { Group = new("raft") }.Run(journal, new("n1"), default);
        var count = await AddAsync(
            options => (options.DataDirectory, options.BackupRestore) = (_folder["new"], "latest"));

        Assert.Equal(2, count);
        Assert.True(_revision > before + 1000, $"{_revision} follows {before}");
    }

    private Task<int> AddAndBackUpAsync(Action<RaftClusterOptions> configure) =>
        AddAsync(configure, beforeStop: () =>
        {
            var now = DateTimeOffset.UtcNow;
            return Within.Eventually("both are backed up", () => Reach("raft", now) && Reach("leases", now));
        });

    private bool Reach(string group, DateTimeOffset time) => BackupCatalogue
        .Read(new FolderTarget(Target), new(group), default).Ranges.Any(range => range.Until > time);

    // Runs the application for one event, and returns the number of events.
    private async Task<int> AddAsync(Action<RaftClusterOptions> configure, Func<Task>? beforeStop = null)
    {
        using var host = await CountingEntity.StartAsync(akka => akka
            .AddHocon("akka.raft-cluster.backup.loss-max = 1 s", HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                options.BackupTarget = Target;
                configure(options);
            }));
        var count = await CountingEntity.AddAsync(host, "apples");
        if (beforeStop is not null) await beforeStop();
        var store = new KeyValueClient(
            RaftCluster.Get(host.Services.GetRequiredService<ActorSystem>()).StoreClient);
        await store.PutAsync("last", "");
        _revision = (await store.GetAsync("last"))!.ModRevision;
        await host.StopAsync();
        return count;
    }
}
