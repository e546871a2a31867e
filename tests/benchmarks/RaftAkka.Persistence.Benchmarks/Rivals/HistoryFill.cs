using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>
/// Gives the first counters the same long history, and its snapshot. Through HTTP, that would take an hour,
/// so it writes to the journal, as a rival copy of each aggregate would.
/// </summary>
internal sealed class HistoryFill(JournalClient journal, int counters)
{
    private const int SampleMax = 500;
    private const int EventsPerWrite = 10_000;

    // No key is retried, so any fingerprint and outcome will do.
    private static readonly byte[] Unread = new byte[16];

    /// <summary>Fills the counters of a service that has none yet.</summary>
    public static async Task RunAsync(CounterService service, CounterCallers callers, int ids, int events)
    {
        await using var journal = new ServiceJournal(service.Servers);
        var fill = new HistoryFill(journal.Client, ids);
        await callers.FillAsync(ids);
        await fill.AddEventsAsync(events - 1);
        callers.OnAddedToEach(events - 1);

        // A write makes the home load the history, and save its snapshot.
        await callers.SendAsync(CounterLoad.Writes with { Ids = 1, Connections = 1 }, TimeSpan.Zero);
        var (header, bytes) = await fill.AwaitFirstSnapshotAsync(events);
        var (number, ticks, _, _) = header!.Value;
        await fill.ForEachAsync(
            inFlight: 64, id => fill.WriteAsync(new StoreSnapshot(id, number, ticks, bytes)));

        // The fill's compactions outlast it, and are no cost of a deploy.
        await BusyCores.WaitForIdleAsync();
        Console.Error.WriteLine($"{ids:N0} counters have {events:N0} events and a snapshot each.");
    }

    /// <summary>Repeats the first event of counter 0, behind the events of each counter.</summary>
    public async Task AddEventsAsync(int count)
    {
        var (_, first) = (await journal.ReadAsync(Source.Id, IdOf(0), 0, 1, default)).ReadItems().First();
        await ForEachAsync(inFlight: 8, async id =>
        {
            for (var left = count; left > 0; left -= EventsPerWrite)
            {
                var status = await journal.QueryAsync(new ReadOutcomes(id, []), default);
                var decision = Copy(first, status.Highest, Math.Min(left, EventsPerWrite));
                await WriteAsync(new StoreDecisions(id, status.Revision, status.Highest, decision)
                {
                    KnownOffset = status.Gaps.LastOffset,
                    Retention = TimeSpan.TicksPerDay,
                });
            }
        });
    }

    /// <summary>Waits until counter 0 has a snapshot of at least so many events.</summary>
    public Task<FoundSnapshot> AwaitFirstSnapshotAsync(int events) => Within.Eventually(
        "counter 0 has a snapshot", () => FindAsync(0), found => found.Header?.SequenceNr >= events,
        TimeSpan.FromMinutes(5));

    public Task RemoveSnapshotsAsync() =>
        ForEachAsync(inFlight: 8, id => WriteAsync(new RemoveSnapshots(id, new(0, long.MaxValue))));

    /// <summary>Estimates from a sample how many counters have saved a snapshot since a time.</summary>
    public async Task<double> ShareOfSnapshotsSinceAsync(DateTime time)
    {
        var size = Math.Min(counters, SampleMax);
        var sample = await Task.WhenAll(
            Enumerable.Range(0, size).Select(at => FindAsync(at * counters / size)));
        return sample.Average(found => found.Header?.Ticks >= time.Ticks ? 1 : 0);
    }

    private static byte[] IdOf(int counter) => Encoding.UTF8.GetBytes($"counter-c{counter}");

    private static byte[] Copy(ReadOnlyMemory<byte> record, long known, int count)
    {
        var added = EventFields.OfRecord(record.Span, out _);
        using Packer events = new(), decision = new();
        for (var number = known + 1; number <= known + count; number++)
            EventFields.Write(events, number, added.Tags, added.Content);
        var command = new DecidedCommand(new CommandKey(CounterCallers.NewKey()), Unread, Unread);
        return new StoredDecision(command, events.WrittenMemory, Edits: default, Trace: default)
            .WriteTo(decision).ToArray();
    }

    private Task<FoundSnapshot> FindAsync(int counter) =>
        journal.QueryAsync(new FindSnapshot(IdOf(counter), new(0, long.MaxValue)), default);

    private Task ForEachAsync(int inFlight, Func<byte[], Task> write) => Parallel.ForAsync(
        0, counters, new ParallelOptions { MaxDegreeOfParallelism = inFlight },
        (counter, _) => new(write(IdOf(counter))));

    private async Task WriteAsync(JournalCommand command)
    {
        if (await journal.SendAsync(command, actor: null, default) is not Done and var reply)
            throw new InvalidOperationException($"The journal has answered the fill with {reply}.");
    }
}
