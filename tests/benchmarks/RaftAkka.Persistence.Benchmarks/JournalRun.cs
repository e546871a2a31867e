using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Persistence.Benchmarks.Load;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// Three servers beside Akka.Persistence.Sql on one PostgreSQL. They take turns at each load.
/// </summary>
internal static class JournalRun
{
    private const int Actors = 1000;
    private const int RecoveredEach = 100;
    private const int WarmUpRecoveries = 4;
    private const string Recovered = "recovered";
    private const string Saved = "saved";
    private const int AfterSnapshot = 10;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(3);

    private static readonly (string Row, Func<Application, Task<double>> Measure)[] Loads =
    [
        ("tagged events a second, 1,000 actors", on => on.WriteRateAsync(Actors, "tag", Turn)),
        ("untagged events a second, 1,000 actors", on => on.WriteRateAsync(Actors, null, Turn)),
        ("tagged events a second, one actor", on => on.WriteRateAsync(1, "tag", Turn / 2)),
        ("untagged events a second, one actor", on => on.WriteRateAsync(1, null, Turn / 2)),
        ("recovered events a second", on => on.RecoveryRateAsync(Recovered, Actors, Actors * RecoveredEach)),
        ("actors a second that recover a snapshot and 10 events", RecoverSavedAsync),
    ];

    public static async Task RunAsync(int rounds)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        using var postgres = new Postgres();
        await cluster.StartAsync();
        Console.WriteLine(await postgres.StartAsync());
        await using var raft = Application.OnRaft(cluster.Seeds);
        await using var sql = Baselines.OnPostgres(postgres.ConnectionString);
        var table = new PairedFigures("RaftAkka", "Akka.Persistence.Sql");
        Application[] both = [raft, sql];

        foreach (var application in both) await WarmUpAsync(application);
        for (var round = 0; round < rounds; round++)
        {
            foreach (var (row, measure) in Loads)
            {
                foreach (var application in both)
                {
                    // Compaction outlasts a turn, and would slow down the other system.
                    await BusyCores.WaitForIdleAsync();
                    var (cores, isRaft) = (new BusyCores(), application == raft);
                    var rate = await measure(application);
                    var (own, others) = cores.Mean();
                    table.Add(row, isRaft, rate);
                    table.Add($"{row}: application's µs of CPU for each", isRaft, own / rate * 1e6);
                    table.Add($"{row}: servers' µs of CPU for each", isRaft, others / rate * 1e6);
                }
            }
        }

        // This comes last, because the SQL plugin never stops polling after its first query.
        foreach (var application in both)
        {
            var delays = (await application.TagDelaysAsync(300))[100..];
            table.Add(
                "ms to a tag reader, median", application == raft, PairedFigures.Percentile(delays, 50));
            table.Add("ms to a tag reader, p99", application == raft, PairedFigures.Percentile(delays, 99));
        }

        table.Print();
        await using var alone = Baselines.WithoutStorage();
        await WarmUpAsync(alone);
        foreach (var (row, measure) in Loads)
        {
            var cores = new BusyCores();
            var rate = await measure(alone);
            var each = cores.Mean().Own / rate * 1e6;
            Console.WriteLine($"Akka without storage, {row}: {rate:N0}, {each:F1} µs of CPU for each");
        }
    }

    private static async Task<double> RecoverSavedAsync(Application application) =>
        await application.RecoveryRateAsync(Saved, Actors, Actors * (1 + AfterSnapshot), hasSnapshots: true)
        / (1 + AfterSnapshot);

    private static async Task WarmUpAsync(Application application)
    {
        // The events of one actor lie between those of the others, as in an application.
        await using (var writers = await application.StartAsync(Recovered, Actors))
        {
            for (var count = 0; count < RecoveredEach; count++) await writers.AskAsync(new Write(null));
        }

        await using (var writers = await application.StartAsync(Saved, Actors, hasSnapshots: true))
        {
            await writers.AskAsync(new Write(null));
            await writers.AskAsync(new Save());
            for (var count = 0; count < AfterSnapshot; count++) await writers.AskAsync(new Write(null));
        }

        await application.WriteRateAsync(100, "tag", WarmUp);
        for (var count = 0; count < WarmUpRecoveries; count++)
        {
            await application.RecoveryRateAsync(Recovered, Actors, Actors * RecoveredEach);
            await RecoverSavedAsync(application);
        }
    }
}
