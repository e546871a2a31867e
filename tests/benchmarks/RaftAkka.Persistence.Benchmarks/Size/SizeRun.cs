using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>
/// A large journal beside one with a tenth of its events, one after the other. It needs a disk of about seven
/// times the larger one's size, and uses up the filled directories.
/// </summary>
internal static class SizeRun
{
    public static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    /// <summary>So many ids are erased, from the first on.</summary>
    public const int Erased = 100;

    /// <summary>States are compared only on request, so that this falls into no other figure.</summary>
    public const string Settings = "verify-interval = 0 s";

    private const int Rounds = 3;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(int megabytes, string? directory, bool onlyFills)
    {
        using var folder = new TempFolder();
        int[] sizes = [megabytes / 10, megabytes];
        foreach (var size in sizes) await JournalFill.RunAsync(DirectoryOf(size), size);
        if (onlyFills) return 0;

        var table = new PairedFigures($"{megabytes / 1000.0} GB", $"{megabytes / 10_000.0} GB");
        foreach (var size in sizes)
        {
            await MeasureAsync(
                DirectoryOf(size), size, (row, value) => table.Add(row, size == megabytes, value));
            Directory.Delete(DirectoryOf(size), recursive: true);
        }

        table.Print();
        return 0;

        string DirectoryOf(int size) => Path.Combine(directory ?? folder.Path, $"{size}");
    }

    /// <summary>The tagged events a second of 1,000 new actors.</summary>
    public static Task<double> WriteRateAsync(Application application) =>
        application.WriteRateAsync(1000, "tag", Turn);

    private static async Task MeasureAsync(string directory, int megabytes, Action<string, double> report)
    {
        var backups = new Backups(directory, report);
        using (var cluster = new JournalCluster(directory, founders: 1) { Settings = Settings })
        {
            await cluster.StartAsync();
            await using (var application = Application.OnRaft(cluster.Seeds))
            {
                await MeasureRunningAsync(cluster, application, report);
                await backups.MeasureBackupAsync(cluster, application);
            }

            // Its events stay out of the backups, and so out of the restore's time.
            cluster.Settings = Settings;
            await new KillLoop(cluster, JournalFill.IdsOf(megabytes)).MeasureAsync(report);
        }

        await backups.MeasureRestoreAsync();
        await BackupCost.MeasureAsync(directory, report);
    }

    private static async Task MeasureRunningAsync(
        JournalCluster cluster, Application application, Action<string, double> report)
    {
        await Joins.MeasureAsync(cluster, application, report);
        for (var round = 0; round < Rounds; round++)
        {
            report("events a second, 1,000 actors", await WriteRateAsync(application));
            report("seconds to restart", await RestartAsync(cluster, application.Raft));
        }

        report("seconds to compare the states", await CompareStatesAsync(application.Raft));
        report("ms to erase an id", await EraseAsync(application));
        await LiveQueries.MeasureAsync(application, report);
        report("most resident MB of a server", cluster.PeakMegabytes);
    }

    // The length of the log since the last checkpoint varies, so a new checkpoint makes times comparable.
    private static async Task<double> RestartAsync(JournalCluster cluster, RaftClient client)
    {
        var server = (await client.StatusAsync()).Leader == new ServerId("n2") ? 3 : 2;
        var address = cluster.AddressOf(server);
        var index = await client.TakeSnapshotAsync(address, Tiers.Patience.Limit);
        cluster.Kill(server);
        var clock = Stopwatch.StartNew();
        await cluster.StartAsync(server);
        await Within.Eventually("the server has its state", () => client.StatusAsync(), status =>
            status.Servers.Any(member => member.Address == address && member.Status?.AppliedIndex >= index));
        return clock.Elapsed.TotalSeconds;
    }

    private static async Task<double> CompareStatesAsync(RaftClient client)
    {
        var clock = Stopwatch.StartNew();
        var comparison = await new RaftAdminClient(client).VerifyAsync(Patience);
        return comparison.AreEqual
            ? clock.Elapsed.TotalSeconds
            : throw new InvalidOperationException($"The states are not all equal: {comparison}");
    }

    private static async Task<double> EraseAsync(Application application)
    {
        var (journal, clock) = (RaftPersistence.Get(application.System), Stopwatch.StartNew());
        for (var number = 0; number < Erased; number++)
            if (!await journal.EraseAsync(JournalFill.IdOf(number)))
                throw new InvalidOperationException($"The journal lacks {JournalFill.IdOf(number)}.");
        return clock.Elapsed.TotalMilliseconds / Erased;
    }
}
