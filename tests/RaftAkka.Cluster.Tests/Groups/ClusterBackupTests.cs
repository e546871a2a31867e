using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Backups;
using RaftAkka.Client;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Cluster.Tests.Operating;
using RaftAkka.JournalTesting;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence;
using RaftAkka.Protocol;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Cluster.Tests.Groups;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class ClusterBackupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    // No regular piece comes during a test.
    private string RareBackups =>
        $"backup {{ target = {HoconPath.Quoted(_folder["backups"])}, loss-max = 600 s }}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task One_option_backs_up_both_groups_and_a_failing_target_degrades_their_checks()
    {
        // Empty servers found nothing while they cannot see whether the target has backups.
        using (var first = await CountingEntity.StartAsync(akka => akka.WithRaftCluster(_folder["data"])))
        {
            await Within.Eventually(
                "both groups are founded",
                () => first.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
                report => report.Entries["raft-cluster"].Status == HealthStatus.Healthy);
            await first.StopAsync();
        }

        File.WriteAllText(_folder["backups"], "in the way");
        using var host = await CountingEntity.StartAsync(akka => akka
            .AddHocon("akka.raft-cluster.backup.loss-max = 1 s", HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.BackupTarget) = (_folder["data"], _folder["backups"]);
                options.Journal = journal => journal.WithHealthCheck(name: "journal");
            }));
        await AwaitHealthAsync(host, HealthStatus.Degraded);

        File.Delete(_folder["backups"]);
        using var target = new FolderTarget(_folder["backups"]);
        foreach (var group in (GroupName[])[new("raft"), new("leases")])
        {
            await Within.Eventually($"{group} is restorable", () => Read(target, group).Ranges.Any());
            var full = Path.Combine(target.Location, Read(target, group).PlansForLatest()[0].Full.Path);
            using var place = ReadOnlyDisk.Unlocked(Path.GetDirectoryName(full)!);
            Assert.Equal(group, Backup.Open(place, Path.GetFileName(full)).Group);
        }

        await AwaitHealthAsync(host, HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Fact]
    public async Task Both_groups_take_a_full_backup_on_request_and_store_later_writes_before_they_stop()
    {
        Directory.CreateDirectory(_folder["backups"]);
        using var shop = new OperatedShop { Servers = 1, Hocon = $"akka.raft-cluster.{RareBackups}" };
        await shop.StartAsync(0);
        await shop.AwaitVotersAsync(1);

        var taken = string.Join('\n', await shop.Tool.LinesAsync("backups", "take"));
        var leases = RaftCluster.Get(shop.Copy(0).System).StoreClient;
        await shop.Copy(0).WriteAsync(OperatedShop.Account, "opened");
        await new KeyValueClient(leases).PutAsync("last", "write");
        var written = (Journal: await CommitOfAsync(shop.Copy(0).Client), Store: await CommitOfAsync(leases));
        var status = string.Join('\n', await shop.Tool.LinesAsync("status"));
        await shop.StopAllAsync();

        Assert.Matches("(?s)verified raft/.*verified leases/", taken);
        Assert.All([taken, status], text => Assert.Matches(@"\nposition: leases/\S+,raft/\S+$", text));
        var position = taken.Split(' ')[^1];
        var restored = new DirectoryRestore(new FolderTarget(_folder["backups"]))
        {
            Goal = RestoreGoal.Position.Parse(position),
        }.Run(_folder["restored"], new("n1"), default);
        Assert.Equal(position, BackupPosition.Join(restored.Select(one => one.Group.Position)));
        Assert.True(Latest("raft") >= written.Journal);
        Assert.True(Latest("leases") >= written.Store);
    }

    [Fact]
    public async Task A_journal_alone_stores_its_log_before_it_stops()
    {
        LogIndex written;
        await using (var node = await HostedNode.StartAsync(akka => akka
            .AddHocon($"akka.persistence.journal.raft.{RareBackups}", HoconAddMode.Prepend)
            .WithRaftPersistence(_folder["data"])))
        {
            var application = new DiaryApplication(node.System);
            await application.WriteAsync("diary", "first");
            await BackupsTakeVerb.RunAsync(application.Client, Patience.Limit, CancellationToken.None);
            await application.WriteAsync("other", "last");
            written = await CommitOfAsync(application.Client);
        }

        Assert.True(Latest("raft") >= written);
    }

    private static async Task<LogIndex> CommitOfAsync(RaftClient group) =>
        (await group.StatusAsync(timeout: Patience.Limit)).Servers[0].Status!.CommitIndex;

    private LogIndex Latest(string group)
    {
        using var target = new FolderTarget(_folder["backups"]);
        return Read(target, new(group)).PlansForLatest()[0].Pieces[^1].Last.Index;
    }

    private static BackupCatalogue Read(FolderTarget target, GroupName group) =>
        BackupCatalogue.Read(target, group, CancellationToken.None);

    private static Task<HealthReport> AwaitHealthAsync(IHost host, HealthStatus status) => Within.Eventually(
        $"both checks are {status}",
        () => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
        report =>
            report.Entries["raft-cluster"].Status == status && report.Entries["journal"].Status == status);
}
