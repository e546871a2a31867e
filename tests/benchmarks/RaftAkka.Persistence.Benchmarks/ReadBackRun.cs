using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>Two applications take turns on three servers. One of them reads its events back.</summary>
internal static class ReadBackRun
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    private static readonly (string Row, int Actors, Write Write)[] Loads =
    [
        ("an order of one line, one actor", 1, OrderOf(lines: 1)),
        ("an order of one line, 1,000 actors", 1000, OrderOf(lines: 1)),
        ("an order of 20 lines, 1,000 actors", 1000, OrderOf(lines: 20)),
    ];

    public static async Task RunAsync(int rounds)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        await cluster.StartAsync();
        await using var on = Application.OnRaft(cluster.Seeds);
        await using var off =
            Application.OnRaft(cluster.Seeds, "akka.persistence.journal.raft.read-back = off");
        var table = new PairedFigures("read-back = on", "off");
        Application[] both = [on, off];

        foreach (var application in both) await application.RepeatAsync(100, OrderOf(lines: 1), WarmUp);
        for (var round = 0; round < rounds; round++)
        {
            foreach (var (row, actors, write) in Loads)
            {
                foreach (var application in both)
                {
                    var cores = new BusyCores();
                    var rate = await application.RepeatAsync(actors, write, Turn);
                    var each = cores.Mean().Own / rate * 1e6;
                    table.Add($"{row}: events a second", application == on, rate);
                    table.Add($"{row}: application's µs of CPU for each", application == on, each);
                }
            }

            // The second turn meets the compaction of the first.
            Array.Reverse(both);
        }

        table.PrintWithPairs();
    }

    private static Write OrderOf(int lines) => new(null)
    {
        Event = new Order(
            Guid.NewGuid(), "Ann Example",
            [.. Enumerable.Range(1, lines).Select(number => new Line($"article-{number}", number, 9.99m))]),
    };

    private sealed record Order(Guid Id, string Customer, Line[] Lines);

    private sealed record Line(string Article, int Quantity, decimal Price);
}
