using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// Many actors of ten events recover with a snapshot store, in another order than they were written. A tenth
/// of them starts at once, and all stay alive. A failed recovery or a missing event ends the run.
/// </summary>
internal static class RecoveryRun
{
    private const int EventsEach = 10;
    private const int EventBytes = 64;
    private const int Steps = 10;
    private const int WritesMax = 1000;

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(5);

    /// <param name="actors">Their number.</param>
    /// <param name="directory">Keeps the cluster for another run with that number; null for none.</param>
    public static async Task RunAsync(int actors, string? directory)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(directory ??= folder.Path);
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        string[] ids = [.. Enumerable.Range(0, actors).Select(number => $"actor-{number}")];
        await FillAsync(application, ids, Path.Combine(directory, $"filled-{actors}"));
        new Random(1).Shuffle(ids);

        Console.WriteLine(
            "| actors | seconds | CPU seconds: application | servers | heap, MB | a server's peak, MB |");
        Console.WriteLine("|---:|---:|---:|---:|---:|---:|");
        var alive = 0;
        foreach (var step in ids.Chunk((actors + Steps - 1) / Steps))
        {
            var (own, servers) = (Environment.CpuUsage.TotalTime, cluster.CpuSeconds);
            var clock = Stopwatch.StartNew();
            var counts = await Task.WhenAll(step.Select(id => application.System
                .ActorOf(Props.Create<Writer>(id, application.SnapshotStore))
                .Ask<long>("count", StepTimeout)));
            if (counts.Any(count => count != EventsEach))
                throw new InvalidOperationException($"An actor has not recovered {EventsEach} events.");

            Console.WriteLine(
                $"| {alive += step.Length:N0} | {clock.Elapsed.TotalSeconds:F1} "
                + $"| {(Environment.CpuUsage.TotalTime - own).TotalSeconds:F1} "
                + $"| {cluster.CpuSeconds - servers:F1} "
                + $"| {GC.GetTotalMemory(forceFullCollection: true) / 1e6:F0} "
                + $"| {cluster.PeakMegabytes:F0} |");
        }
    }

    private static async Task FillAsync(Application application, string[] ids, string marker)
    {
        if (File.Exists(marker)) return;

        var (clock, filled) = (Stopwatch.StartNew(), new TaskCompletionSource());
        application.System.ActorOf(Props.Create(() => new Filler(new Queue<string>(ids), filled)));
        await filled.Task;
        await File.WriteAllTextAsync(marker, "");
        Console.WriteLine($"Filled in {clock.Elapsed.TotalSeconds:F0} s.");
    }

    // Writes to the plugin itself, because an actor for each id would have to recover first.
    private sealed class Filler(Queue<string> ids, TaskCompletionSource filled) : UntypedActor
    {
        private readonly IActorRef _journal =
            Akka.Persistence.Persistence.Instance.Apply(Context.System).JournalFor("");

        private int _open;

        protected override void PreStart() => Continue();

        protected override void OnReceive(object message)
        {
            if (message is WriteMessageFailure failure) filled.TrySetException(failure.Cause);
            if (message is not WriteMessagesSuccessful) return;

            _open--;
            Continue();
        }

        private static byte[] NewEvent()
        {
            var bytes = new byte[EventBytes];
            Random.Shared.NextBytes(bytes);
            return bytes;
        }

        private void Continue()
        {
            for (; _open < WritesMax && ids.TryDequeue(out var id); _open++)
            {
                var events = Enumerable.Range(1, EventsEach).Select(IPersistentRepresentation (number) =>
                    new Persistent(NewEvent(), number, id, writerGuid: "w"));
                _journal.Tell(new WriteMessages([new AtomicWrite(events.ToImmutableList())], Self, 0));
            }

            if (_open == 0) filled.TrySetResult();
        }
    }
}
