using RaftAkka.Backups;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Operations;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>An application whose directory is lost, with and without backups.</summary>
public sealed class RestoreTests : IDisposable
{
    private const string Warning = "takes no backups";

    private readonly TempFolder _folder = new();

    private string Target => _folder["backups"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_empty_node_refuses_to_start_beside_backups_and_the_setting_restores_its_events()
    {
        await AddAndBackUpAsync(options => options.DataDirectory = _folder["lost"]);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(
            () => AddAsync(options => options.DataDirectory = _folder["new"]));
        Assert.Contains("set backup.restore = latest", refusal.ToString());

        Assert.Equal(
            2, await AddAsync(options => (options.DataDirectory, options.BackupRestore) = (_folder["new"], "latest")));
    }

    [Fact]
    public async Task One_command_restores_both_groups_and_a_rehearsal_leaves_the_backups_alone()
    {
        await AddAndBackUpAsync(options => options.DataDirectory = _folder["original"]);
        using var target = new FolderTarget(Target);
        var before = target.List("", default);

        new DirectoryRestore(target) { Cluster = new("rehearsal") }.Run(_folder["copy"], new("n1"), default);

        var count = await AddAsync(options =>
        {
            (options.DataDirectory, options.Cluster) = (_folder["copy"], "rehearsal");
            options.AutoInitialize = false;
            options.Servers.Add($"127.0.0.1:{FreePorts.Find(1)[0]}");
        });
        Assert.Equal(2, count);
        Assert.Equal(before, target.List("", default));
    }

    [Theory, InlineData("Production", false, 1), InlineData("Production", true, 0), InlineData("Development", false, 0)]
    public async Task A_node_without_backups_warns_once_except_alone_in_development(
        string environment, bool hasBackups, int warnings)
    {
        await using var node = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(options =>
                (options.DataDirectory, options.BackupTarget) = (_folder["data"], hasBackups ? Target : null)),
            environment);

        Assert.Equal(warnings, (await node.ReadLogAsync()).Split(Warning).Length - 1);
    }

    private Task<int> AddAndBackUpAsync(Action<RaftClusterOptions> configure) => AddAsync(configure, async () =>
    {
        var now = DateTimeOffset.UtcNow;
        await Within.Eventually("both groups are backed up", () => ((string[])["journal", "leases"]).All(group =>
            BackupCatalogue.Read(new FolderTarget(Target), new(group), default).Ranges.Any(range => range.Until > now)));
    });

    // Runs the application for one event, and returns the number of events.
    private async Task<int> AddAsync(Action<RaftClusterOptions> configure, Func<Task>? beforeStop = null)
    {
        using var host = await CountingEntity.StartAsync(akka => akka
            .AddHocon("akka.raft-cluster.backup.loss-max = 1 s", Akka.Hosting.HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                options.BackupTarget = Target;
                configure(options);
            }));
        var count = await CountingEntity.AddAsync(host, "apples");
        if (beforeStop is not null) await beforeStop();
        await host.StopAsync();
        return count;
    }
}
