using System.Diagnostics;
using RaftAkka.Persistence.Benchmarks.Rivals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>Messages between the aggregates of three instances. Each stores an event.</summary>
internal static class MessageRun
{
    // Each of them sends to ten counters of its own, so no two messages share a write.
    private const int Senders = 1_000;
    private const int Messages = 10 * Senders;

    // With TieredPGO, the rate still rises after ten rounds.
    private const int WarmUps = 15;

    private static readonly TimeSpan RoundMax = TimeSpan.FromMinutes(3);

    public static Task RunAsync(int rounds) => RivalRun.WithServiceAsync(new("messages"), async service =>
    {
        await using var journal = new ServiceJournal(service.Servers);
        var (callers, rates) = (new CounterCallers(service.Addresses), new List<double>());
        while (rates.Count < WarmUps + rounds)
        {
            rates.Add(await MeasureAsync(callers, journal.Client));
            Console.Error.WriteLine($"round {rates.Count}: {rates[^1]:N0} messages a second");
        }

        await callers.ForEachAsync(Messages, async (connection, number) =>
        {
            if (await connection.ReadAsync(10 + number) is var total && total != rates.Count)
                throw new InvalidOperationException($"A counter has {total} of {rates.Count} messages.");
        });
        var warm = rates[WarmUps..];
        Console.WriteLine(
            $"{PairedFigures.Percentile(warm, 50):N0} messages a second, from {warm.Min():N0} to "
            + $"{warm.Max():N0}. Each has counted once.");
    });

    private static async Task<double> MeasureAsync(CounterCallers callers, JournalClient journal)
    {
        var clock = Stopwatch.StartNew();
        await callers.ForEachAsync(
            Senders, (connection, number) => connection.AddAsync(1 + number, CounterCallers.NewKey()));
        await Within.Eventually("no message is pending", CountAsync, count => count == 0, RoundMax);
        return Messages / clock.Elapsed.TotalSeconds;

        // The query passes all deleted messages, so frequent ones would slow the service down.
        async Task<int> CountAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200));
            return (await journal.QueryAsync(new ReadMessages("counter/"u8.ToArray(), 1), default)).Count;
        }
    }
}
