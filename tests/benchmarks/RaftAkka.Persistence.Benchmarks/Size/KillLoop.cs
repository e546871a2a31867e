using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>
/// Kills all servers under full load, sooner than a large compaction ends, and starts them again. Each start
/// must take writes, and the last write before each kill must be in the journal at the end.
/// </summary>
/// <param name="cluster">Three servers that run.</param>
/// <param name="firstNumber">A number from which on <see cref="JournalFill.IdOf"/> gives new ids.</param>
internal sealed class KillLoop(JournalCluster cluster, int firstNumber)
{
    private const int Starts = 10;
    private const int WritesInFlight = 500;

    private static readonly TimeSpan Life = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan FirstWriteMax = TimeSpan.FromMinutes(2);

    private int _number = firstNumber;
    private int _lastAcknowledged;
    private int _acknowledged;

    public async Task MeasureAsync(Action<string, double> report)
    {
        List<(double Seconds, int Writes, int Last)> starts = [];
        cluster.KillAll();
        for (var start = 1; start <= Starts; start++)
        {
            var seconds = await LiveAsync();
            starts.Add((seconds, _acknowledged, _lastAcknowledged));
            Console.Error.WriteLine($"start {start}: {_acknowledged} writes, from {seconds:F1} s on");
        }

        await StartAllAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        foreach (var start in starts)
            await JournalFill.RequireAsync(application, JournalFill.IdOf(start.Last));
        report("most seconds from a start after kill -9 to a write", starts.Max(start => start.Seconds));
        report("fewest events of such a start", starts.Min(start => start.Writes) * JournalFill.EventsOfId);
    }

    private Task StartAllAsync() => Task.WhenAll(Enumerable.Range(1, 3).Select(cluster.StartAsync));

    // Each start has a new client, so that no answer to an earlier write counts.
    private async Task<double> LiveAsync()
    {
        var clock = Stopwatch.StartNew();
        _acknowledged = 0;
        await StartAllAsync();
        using var end = new CancellationTokenSource();
        await using var application = Application.OnRaft(cluster.Seeds);
        var journal = new JournalClient(application.Raft);
        for (var writer = 0; writer < WritesInFlight; writer++) _ = WriteAsync(journal, end.Token);

        await Within.Eventually("a start takes writes", () => _acknowledged > 0, FirstWriteMax);
        var seconds = clock.Elapsed.TotalSeconds;
        await Task.Delay(Life);
        cluster.KillAll();
        await end.CancelAsync();
        return seconds;
    }

    private async Task WriteAsync(JournalClient journal, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var number = Interlocked.Increment(ref _number);
            try
            {
                if (await journal.ExecuteAsync(JournalFill.EventsOf(number), end) is JournalRefusal) continue;

                _lastAcknowledged = number;
                Interlocked.Increment(ref _acknowledged);
            }
            catch (RaftClientException)
            {
                // Only acknowledged writes count.
            }
        }
    }
}
