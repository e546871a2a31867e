using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>
/// Gives all counters the same long history, and its snapshot. Through HTTP, that would take an hour, so it
/// writes to the journal.
/// </summary>
internal static class HistoryFill
{
    private const int SampleStep = 20;

    /// <summary>Repeats the first event of each counter, behind those that it has.</summary>
    public static async Task AddEventsAsync(JournalClient journal, int known, int count)
    {
        var (_, first) = (await journal.ReadAsync(Source.Id, IdOf(0), 0, 1, default)).ReadItems().First();
        var events = Copy(EventFields.OfRecord(first.Span, out _), known, count);
        await WriteToEachAsync(journal, inFlight: 8, id => new WriteEvents(id, known, events));
    }

    /// <summary>Call it after the first counter has loaded its history.</summary>
    public static async Task CopyFirstSnapshotAsync(JournalClient journal, int events)
    {
        var (header, bytes) = await Within.Eventually(
            "counter 0 has a snapshot", () => FindAsync(journal, 0),
            found => found.Header?.SequenceNr == events);
        var (number, ticks, _, _) = header!.Value;
        await WriteToEachAsync(journal, inFlight: 64, id => new StoreSnapshot(id, number, ticks, bytes));
    }

    /// <summary>Estimates from a sample how many counters have saved a snapshot since a time.</summary>
    public static async Task<double> ShareOfSnapshotsSinceAsync(JournalClient journal, DateTime time)
    {
        var sample = await Task.WhenAll(Enumerable.Range(0, CounterCallers.Counters / SampleStep)
            .Select(number => FindAsync(journal, number * SampleStep)));
        return sample.Average(found => found.Header?.Ticks >= time.Ticks ? 1 : 0);
    }

    private static byte[] IdOf(int counter) => Encoding.UTF8.GetBytes($"counter-c{counter}");

    private static Task<FoundSnapshot> FindAsync(JournalClient journal, int counter) =>
        journal.QueryAsync(new FindSnapshot(IdOf(counter), new(0, long.MaxValue)), default);

    private static Task WriteToEachAsync(
        JournalClient journal, int inFlight, Func<byte[], JournalCommand> commandFor) => Parallel.ForAsync(
        0, CounterCallers.Counters, new ParallelOptions { MaxDegreeOfParallelism = inFlight },
        async (counter, token) =>
        {
            var reply = await journal.SendAsync(commandFor(IdOf(counter)), actor: null, token);
            if (reply is not Done)
                throw new InvalidOperationException($"The journal has answered the fill with {reply}.");
        });

    private static byte[] Copy(EventFields added, int known, int count)
    {
        using var events = new Packer();
        for (var number = known + 1; number <= known + count; number++)
            EventFields.Write(events, number, added.Tags, added.Content);
        return events.ToArray();
    }
}
