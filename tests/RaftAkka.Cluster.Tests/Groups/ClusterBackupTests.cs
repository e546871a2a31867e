using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Groups;

public sealed class ClusterBackupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task One_option_backs_up_both_groups_and_a_failing_target_degrades_their_checks()
    {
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

    private static BackupCatalogue Read(FolderTarget target, GroupName group) =>
        BackupCatalogue.Read(target, group, CancellationToken.None);

    private static Task<HealthReport> AwaitHealthAsync(IHost host, HealthStatus status) => Within.Eventually(
        $"both checks are {status}",
        () => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
        report =>
            report.Entries["raft-cluster"].Status == status && report.Entries["journal"].Status == status);
}
