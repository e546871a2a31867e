using System.Security.Cryptography;
using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>
/// Gives each counter additions with random keys and their answers. Through HTTP, that would take an hour, so
/// it writes to the journal, as a rival copy of the aggregate would.
/// </summary>
internal static class KeyFill
{
    private const int WritesInFlight = 16;

    // No key is retried, so only the sizes of these two matter.
    private const int FingerprintBytes = 16;
    private const int OutcomeBytes = 20;

    public static async Task RunAsync(string[] servers, int keysOfEach)
    {
        await using var journal = new ServiceJournal(servers);
        var options = new ParallelOptions { MaxDegreeOfParallelism = WritesInFlight };

        // In passes, so that a counter's keys lie in several of the engine's files.
        for (var left = keysOfEach; left > 0; left -= JournalLimits.DecisionsMax)
        {
            Console.Error.WriteLine($"{left} keys are left for each counter.");
            var count = Math.Min(left, JournalLimits.DecisionsMax);
            await Parallel.ForAsync(
                0, CounterCallers.Counters, options,
                (counter, token) => AddAsync(journal.Client, counter, count, token));
        }
    }

    /// <summary>Gives further counters one addition each. No instance then has them in memory.</summary>
    public static async Task AddColdAsync(string[] servers, int count)
    {
        await using var journal = new ServiceJournal(servers);
        var page = await journal.Client.ReadAsync(Source.Id, IdOf(0), 0, 1, default);
        var (_, first) = page.ReadItems().First();
        var options = new ParallelOptions { MaxDegreeOfParallelism = CounterCallers.ConnectionsMax };
        await Parallel.ForAsync(0, count, options, (number, token) => WriteAsync(
            journal.Client, IdOf(CounterCallers.Counters + number), revision: 0, highest: 0, page.LastOffset,
            Copy(EventFields.OfRecord(first.Span, out _), highest: 0, count: 1), token));
    }

    private static byte[] IdOf(int counter) => Encoding.UTF8.GetBytes($"counter-c{counter}");

    private static async ValueTask AddAsync(
        JournalClient journal, int counter, int count, CancellationToken token)
    {
        var id = IdOf(counter);
        var status = await journal.QueryAsync(new ReadOutcomes(id, []), token);
        var (_, first) = (await journal.ReadAsync(Source.Id, id, 0, 1, token)).ReadItems().First();
        var decisions = Copy(EventFields.OfRecord(first.Span, out _), status.Highest, count);
        await WriteAsync(
            journal, id, status.Revision, status.Highest, status.Gaps.LastOffset, decisions, token);
    }

    private static async ValueTask WriteAsync(
        JournalClient journal, byte[] id, long revision, long highest, long knownOffset, byte[] decisions,
        CancellationToken token)
    {
        var write = new StoreDecisions(id, revision, highest, decisions)
        {
            KnownOffset = knownOffset,
            Retention = TimeSpan.TicksPerDay,
        };
        if (await journal.SendAsync(write, actor: null, token) is not Done and var reply)
            throw new InvalidOperationException($"The journal has answered the fill with {reply}.");
    }

    private static byte[] Copy(EventFields added, long highest, int count)
    {
        using Packer decisions = new(), one = new();
        for (var number = highest + 1; number <= highest + count; number++)
        {
            EventFields.Write(one.Clear(), number, added.Tags, added.Content);
            var command = new DecidedCommand(
                new CommandKey(CounterCallers.NewKey()), RandomNumberGenerator.GetBytes(FingerprintBytes),
                new byte[OutcomeBytes]);
            new StoredDecision(command, one.WrittenMemory, Edits: default, Trace: default).WriteTo(decisions);
        }

        return decisions.ToArray();
    }
}
