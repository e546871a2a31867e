using System.Diagnostics;
using RaftAkka.Client;
using RaftAkka.Persistence.Benchmarks.Load;
using RaftAkka.Persistence.Benchmarks.Servers;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// A large journal beside one with a tenth of its events. The two clusters take turns, and then a fourth
/// server joins the large one under load.
/// </summary>
internal static class SizeRun
{
    private const int Rounds = 3;
    private const int Actors = 1000;
    private const int Recovering = 50;
    private const string Filled = "filled";

    // Larger events than those of the measured load, so that filling takes minutes.
    private static readonly Write Filling = new("tag") { EventBytes = 4000, EventsPerWrite = 5 };
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(int megabytes, string? directory, bool onlyFills)
    {
        using var folder = new TempFolder();
        directory ??= folder.Path;
        Size large = new(directory, megabytes), small = new(directory, megabytes / 10);
        await FillAsync(small);
        await FillAsync(large);
        if (onlyFills) return 0;

        var table = new PairedFigures(large.Name, small.Name);
        for (var round = 0; round < Rounds; round++)
        {
            await MeasureAsync(large, (row, value) => table.Add(row, isLeft: true, value));
            await MeasureAsync(small, (row, value) => table.Add(row, isLeft: false, value));
        }

        table.Print();
        return await JoinAsync(large) ? 0 : 1;
    }

    private static async Task FillAsync(Size size)
    {
        using var cluster = new JournalCluster(size.Directory);
        var report = Path.Combine(size.Directory, Filled);
        if (!File.Exists(report))
        {
            await cluster.StartAsync();
            await using var application = Application.OnRaft(cluster.Seeds);
            await using var writers = await application.StartAsync(Filled, Actors);
            var clock = Stopwatch.StartNew();
            for (var events = await writers.AskAsync("count"); events < size.EventsEach * Actors;)
                events = await writers.AskAsync(Filling);
            File.WriteAllText(
                report,
                $"{size.Name}: filled with {size.EventsEach * Actors:N0} events "
                + $"in {clock.Elapsed.TotalSeconds:F0} s, "
                + $"at most {cluster.PeakMegabytes:F0} MB resident");
        }

        Console.WriteLine(File.ReadAllText(report));
    }

    private static async Task MeasureAsync(Size size, Action<string, double> report)
    {
        using var cluster = new JournalCluster(size.Directory);
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);

        // Recoveries fill the leader's cache, and the first writes have the servers compile their code.
        await application.RecoveryRateAsync(Filled, Recovering, Recovering * size.EventsEach);
        await application.WriteRateAsync(100, "tag", Turn / 2);
        report("tagged events a second, 1,000 actors", await application.WriteRateAsync(Actors, "tag", Turn));
        report("most resident MB of a server", cluster.PeakMegabytes);
        report("seconds to restart", await RestartAsync(cluster, application.Raft));
    }

    // The length of the log since the last checkpoint varies, so a new checkpoint makes times comparable.
    private static async Task<double> RestartAsync(JournalCluster cluster, RaftClient client)
    {
        var server = (await client.StatusAsync()).Leader == new ServerId("n1") ? 2 : 1;
        var address = cluster.AddressOf(server);
        var index = await client.TakeSnapshotAsync(address, Within.Deadline);
        cluster.Kill(server);
        var clock = Stopwatch.StartNew();
        await cluster.StartAsync(server);
        await Within.Eventually("the server has its state", () => client.StatusAsync(), status =>
            status.Servers.Any(member => member.Address == address && member.Status?.AppliedIndex >= index));
        return clock.Elapsed.TotalSeconds;
    }

    private static async Task<bool> JoinAsync(Size size)
    {
        using var cluster = new JournalCluster(size.Directory);
        await cluster.StartAsync();
        await cluster.StartAsync(4);
        await using var application = Application.OnRaft(cluster.Seeds);
        await using var writers = await application.StartAsync($"{Guid.NewGuid():N}", 100);
        await writers.AskAsync(new Write("tag"));
        var (admin, server) = (new RaftAdminClient(application.Raft), new ServerId("n4"));
        var before = (await application.Raft.StatusAsync()).Term;

        using var end = new CancellationTokenSource();
        var (load, clock) = (writers.AskAsync(new Write("tag") { Until = end.Token }), Stopwatch.StartNew());
        await admin.AddAsync(server, cluster.AddressOf(4));
        await admin.CaughtUpAsync(server);
        await end.CancelAsync();

        var (events, seconds) = (await load, clock.Elapsed.TotalSeconds);
        var elections = (await application.Raft.StatusAsync()).Term.Value - before.Value;
        Console.WriteLine(
            $"{size.Name}: a server joined in {seconds:F0} s beside {events / seconds:N0} events a second, "
            + $"with {elections} elections and at most {cluster.PeakMegabytes:F0} MB resident");
        return elections == 0;
    }

    private sealed record Size(string Root, int Megabytes)
    {
        public string Name => $"{Megabytes / 1000.0} GB";

        public string Directory => Path.Combine(Root, $"{Megabytes}");

        public long EventsEach => Filling.EventsPerWrite * (long)Math.Ceiling(
            Megabytes * 1e6 / Filling.EventBytes / Filling.EventsPerWrite / Actors);
    }
}
