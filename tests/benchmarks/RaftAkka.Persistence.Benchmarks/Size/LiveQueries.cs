using System.Diagnostics;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Campaigns.Load;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>Many live queries, each of one persistence id.</summary>
internal static class LiveQueries
{
    private const int Count = 10_000;

    public static async Task MeasureAsync(Application application, Action<string, double> report)
    {
        var (system, name) = (application.System, $"{Guid.NewGuid():N}"[..8]);
        var journal = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        await using var writers = await application.StartAsync(name, Count);
        await writers.AskAsync(new Write(null));

        var (seen, clock) = (0, Stopwatch.StartNew());
        var haveFirst = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var all = Task.WhenAll(Enumerable.Range(0, Count).Select(number => journal
            .EventsByPersistenceId($"{name}-{number}", 1, long.MaxValue).Take(2)
            .RunForeach(_ => OnEvent(), system.Materializer())));
        await await Task.WhenAny(haveFirst.Task, all).WaitAsync(SizeRun.Patience);
        report("10,000 live queries: seconds to start", clock.Elapsed.TotalSeconds);
        report("events a second while they wait", await SizeRun.WriteRateAsync(application));

        clock.Restart();
        await writers.AskAsync(new Write(null));
        await all.WaitAsync(SizeRun.Patience);
        report("seconds to write and deliver one event to each", clock.Elapsed.TotalSeconds);

        void OnEvent()
        {
            if (Interlocked.Increment(ref seen) == Count) haveFirst.SetResult();
        }
    }
}
