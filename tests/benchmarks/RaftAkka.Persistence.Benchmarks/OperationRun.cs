using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Persistence.Benchmarks.Operations;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using static RaftAkka.Persistence.Benchmarks.Operations.LedgerHost;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// Times the operations beside commands and queries, at two sizes. One instance with an embedded server has
/// the aggregates. Its export goes into a new server, which is then purged.
/// </summary>
internal sealed class OperationRun(LedgerHost host, TempFolder folder, Timings timings, int events)
{
    public static readonly string[] Parts = ["history", "copy", "followers", "catch-up"];

    private const int Page = 20;
    private const int EventsPerFollower = 10;

    private int Highest => events / 2;

    private int FollowerCount =>
        Math.Min(events / EventsPerFollower, RequestBudget.FollowersMax / (timings.IsLarge ? 1 : 10));

    public static async Task RunAsync(int events, int rounds, string[] parts)
    {
        await JournalCluster.ToolAsync();
        var timings = new Timings();
        foreach (var size in (int[])[events / 10, events])
        {
            using var folder = new TempFolder();
            await using var host = new LedgerHost(folder["data"]);
            await host.StartAsync(size);
            var run = new OperationRun(host, folder, timings, size);
            timings.IsLarge = size == events;

            // The followers' commands add events, so they come after the copies.
            foreach (var part in Parts.Intersect(parts))
                for (var round = timings.IsLarge ? 1 : 0; round <= rounds; round++)
                {
                    timings.IsWarmUp = round == 0;
                    await (part switch
                    {
                        "history" => run.ReadHistoryAsync(),
                        "copy" => run.CopyAsync(round),
                        "followers" => run.FollowAsync(round),
                        _ => run.CatchUpAsync(),
                    });
                }
        }

        timings.Print();
    }

    /// <returns>The number of lines in its output.</returns>
    private static async Task<long> RunToolAsync(string seed, params string[] command)
    {
        var launch = new Launch([await JournalCluster.ToolAsync(), .. command, "--seed", seed]);
        var (status, output, error) = await ChildProcess.RunAsync(launch, Timeout.InfiniteTimeSpan);
        return status == 0
            ? output.AsSpan().Count('\n')
            : throw new InvalidOperationException($"'{launch}' ended with status {status}: {error}");
    }

    private async Task ReadHistoryAsync()
    {
        (string, int, int)[] reads =
            [("first page", 0, Page), ("last page", Highest - Page, Page), ("whole", 0, Highest)];
        foreach (var (row, after, count) in reads)
        {
            await timings.AddAsync($"history, {row}", count, () => ReadAsync(after, after + count));
            if (timings.IsWarmUp) continue;   // Each call of the tool is a new process.

            await timings.AddAsync($"history, {row}, tool", count, () => RunToolAsync(
                host.Address, "events", $"ledger-{LongId}", "--after", $"{after}", "--limit", $"{count}"));
        }

        // The only snapshot is at the end.
        (string, int)[] versions = [("early", Page), ("late", Highest * 9 / 10)];
        foreach (var (row, version) in versions)
            await timings.AddAsync(
                $"query at a version, {row}", version,
                () => host.Ledgers.QueryAtVersionAsync(LongId, version, new GetBookings()));
    }

    /// <returns>The number of events.</returns>
    private async Task<long> ReadAsync(int after, int to)
    {
        var count = 0;
        await foreach (var one in host.Ledgers.ReadEventsAsync(LongId, after))
        {
            count++;
            if (one.Version == to) break;
        }

        return count;
    }

    private async Task CopyAsync(int round)
    {
        var (file, toolsFile) = (folder[$"{round}.jsonl"], folder[$"{round}-tool.jsonl"]);
        await timings.AddAsync(
            "export", events, async () => (await new JournalExport(host.System).ToFileAsync(file)).Events);
        using (var cluster = new JournalCluster(folder[$"{round}"], founders: 1))
        {
            await cluster.StartAsync();
            await using var client = Application.OnRaft(cluster.Seeds);
            var journal = RaftPersistence.Get(client.System);
            await journal.EraseAsync("nobody");   // Waits for a leader.
            await timings.AddAsync("import", events, async () =>
                (await JournalImport.FromFileAsync(client.System, file)).Events);
            await journal.EraseAsync("ledger-short0");
            await timings.AddAsync("purge", () => journal.PurgeAsync());
        }

        if (timings.IsWarmUp) return;

        await timings.AddAsync("export, tool", () => RunToolAsync(host.Address, "export", toolsFile));
        using (var cluster = new JournalCluster(folder[$"{round}-tool"], founders: 1))
        {
            await cluster.StartAsync();
            var seed = cluster.AddressOf(1);
            await timings.AddAsync("import, tool", () => RunToolAsync(seed, "import", toolsFile));
            await RunToolAsync(seed, "erase", "ledger-short0");
            await timings.AddAsync("purge, tool", () => RunToolAsync(seed, "purge"));
        }
    }

    private async Task FollowAsync(int round)
    {
        await TimeAsync("an event for the followers of one id", $"one{round}-", ids: 1);
        await TimeAsync("a command and its event for each follower's id", $"own{round}-", FollowerCount);

        async Task TimeAsync(string row, string prefix, int ids)
        {
            await using var followers =
                new Followers(host.Ledgers, FollowerCount, number => $"{prefix}{number % ids}");
            await BookAsync(version: 1);
            await Task.Delay(TimeSpan.FromSeconds(FollowerCount / 10_000.0));   // Until all wait again.
            await timings.AddAsync(row, () => BookAsync(version: 2));

            async Task BookAsync(int version)
            {
                await host.BookEachAsync(prefix, ids, events: 1);
                await followers.ReachAsync(version);
            }
        }
    }

    // All followers begin at version 0 of the long history, while one caller sends commands to another id.
    private async Task CatchUpAsync()
    {
        var (clock, slowest) = (Stopwatch.StartNew(), TimeSpan.Zero);
        await using var followers = new Followers(host.Ledgers, FollowerCount, _ => LongId);
        var reaching = timings.AddAsync("catch-up: until each has an event", () => followers.ReachAsync(1));
        while (!reaching.IsCompleted)
        {
            clock.Restart();
            await host.Ledgers.ExecuteAsync("other", new Book(1));
            slowest = clock.Elapsed > slowest ? clock.Elapsed : slowest;
            await Task.Delay(10);
        }

        await reaching;
        timings.Add("catch-up: until the first has one", followers.FirstEvent);
        timings.Add("catch-up: the slowest command to another id", slowest);
    }
}
