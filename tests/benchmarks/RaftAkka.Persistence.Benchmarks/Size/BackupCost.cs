using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>
/// The writers' rate on one server, in turns without backups and with them. A turn with backups begins with
/// an empty target, so the server takes a full backup, and stores its log, until the turn ends.
/// </summary>
internal static class BackupCost
{
    private const int Pairs = 5;

    public static async Task MeasureAsync(string directory, Action<string, double> report)
    {
        // Memory stands for another machine's disk.
        var target = $"/dev/shm/raftakka-backups-{Guid.NewGuid():N}";
        using var cluster = new JournalCluster(directory, founders: 1);
        await using var application = Application.OnRaft(cluster.Seeds);
        for (var pair = 0; pair < Pairs; pair++)
        {
            var without = await MeasureTurnAsync(cluster, application, setting: "");
            Directory.CreateDirectory(target);
            var with = await MeasureTurnAsync(cluster, application, $"backup.target = \"{target}\"");
            if (Directory.EnumerateFiles(target, "*.verified", SearchOption.AllDirectories).Any())
                Console.Error.WriteLine("The full backup has ended before its turn.");
            Directory.Delete(target, recursive: true);
            report("write rate beside backups, relative to none", with / without);
        }
    }

    private static async Task<double> MeasureTurnAsync(
        JournalCluster cluster, Application application, string setting)
    {
        await SettleAsync(cluster, application);
        cluster.Settings = $"{SizeRun.Settings}\n{setting}";
        await cluster.StartAsync();

        // The first rate is that of a new process.
        await SizeRun.WriteRateAsync(application);
        var rate = await SizeRun.WriteRateAsync(application);
        cluster.KillAll();
        return rate;
    }

    // Each turn begins without a log to replay, and without the compactions that the last one has left.
    private static async Task SettleAsync(JournalCluster cluster, Application application)
    {
        cluster.Settings = SizeRun.Settings;
        await cluster.StartAsync();
        await BusyCores.WaitForIdleAsync();
        await application.Raft.TakeSnapshotAsync(cluster.AddressOf(1), SizeRun.Patience);
        cluster.KillAll();
    }
}
