using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>Grows a cluster of one server to three, beside a plain copy of that server's files.</summary>
internal static class Joins
{
    public static async Task MeasureAsync(
        JournalCluster cluster, Application application, Action<string, double> report)
    {
        var (seconds, bytes) = CopyCheckpoint(cluster.DataOf(1));
        report("MB of a checkpoint", bytes / 1e6);
        report("seconds to copy and sync its files", seconds);
        report("seconds to join", await JoinAsync(cluster, application.Raft, server: 2));

        await using var writers = await application.StartAsync($"{Guid.NewGuid():N}", 100);
        var term = (await application.Raft.StatusAsync()).Term;
        using var end = new CancellationTokenSource();
        var load = writers.AskAsync(new Write("tag") { Until = end.Token });
        seconds = await JoinAsync(cluster, application.Raft, server: 3);
        await end.CancelAsync();
        report("seconds to join beside 100 writers", seconds);
        report("their events a second", await load / seconds);
        if ((await application.Raft.StatusAsync()).Term != term)
            throw new InvalidOperationException("The join has caused an election.");
    }

    private static async Task<double> JoinAsync(JournalCluster cluster, RaftClient client, int server)
    {
        await cluster.StartAsync(server);
        var (admin, id) = (new RaftAdminClient(client), new ServerId($"n{server}"));
        var clock = Stopwatch.StartNew();
        await admin.AddAsync(id, cluster.AddressOf(server));
        await admin.CaughtUpAsync(id);
        return clock.Elapsed.TotalSeconds;
    }

    // On one disk and without a network, so no copy between two hosts is faster.
    private static (double Seconds, long Bytes) CopyCheckpoint(string data)
    {
        var from = Directory.GetDirectories(Path.Combine(data, "state"), "checkpoint-*").Max()!;
        var to = Directory.CreateDirectory($"{data}-copy");
        var clock = Stopwatch.StartNew();
        foreach (var path in Directory.GetFiles(from))
        {
            using var source = File.OpenRead(path);
            using var copy = File.Create(Path.Combine(to.FullName, Path.GetFileName(path)));
            source.CopyTo(copy, 1024 * 1024);
            copy.Flush(flushToDisk: true);
        }

        var result = (clock.Elapsed.TotalSeconds, to.GetFiles().Sum(file => file.Length));
        to.Delete(recursive: true);
        return result;
    }
}
