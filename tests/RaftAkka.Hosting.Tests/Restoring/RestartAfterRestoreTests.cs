using RaftAkka.Backups;
using RaftAkka.KeyValue;

namespace RaftAkka.Hosting.Tests.Restoring;

/// <summary>Servers that start again while <c>backup.restore</c> still names a moment.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class RestartAfterRestoreTests
{
    private const string Ignored = "continues with that, and restores nothing";

    // One server restores, and the other one gets its data from that one.
    [Fact]
    public async Task Only_another_moment_than_the_restored_one_is_reported_as_ignored()
    {
        await using var cluster = new BackedUpCluster(2, listsMembers: true);
        await cluster.FoundAsync();
        var moment = await cluster.BackedUpAsync();
        cluster.Restore = BackupCatalogue.Text(moment);
        await cluster.LoseAsync(0, 1);
        await cluster.StartAllAsync();
        await cluster.Store().PutAsync("restored", "1");

        var withSameTime = await RestartAsync();
        cluster.Restore = BackupCatalogue.Text(moment.AddSeconds(1));
        var withOtherTime = await RestartAsync();

        Assert.Equal((0, 2), (withSameTime, withOtherTime));

        async Task<int> RestartAsync()
        {
            await cluster.StopAllAsync();
            await cluster.StartAllAsync();
            Assert.NotNull(await cluster.Store().GetAsync("restored"));
            var reports = await Task.WhenAll(cluster.HealthAsync(0), cluster.HealthAsync(1));
            return reports.Count(
                report => report.Entries.Values.Any(check => $"{check.Description}".Contains(Ignored)));
        }
    }
}
