using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Benchmarks.Load;
using RaftAkka.Persistence.Benchmarks.Servers;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// Reminders on three servers with default settings. The servers restart before each measurement of memory,
/// so that it shows what the pending reminders cost, and not the buffers that any burst of writes fills.
/// </summary>
internal sealed class ReminderRun(JournalCluster cluster, Application application)
{
    private const int Rate = 1000;
    private const int Burst = 100_000;

    private readonly RaftReminders _reminders = RaftReminders.Get(application.System);

    public static async Task<int> RunAsync(int pending, int seconds)
    {
        using var folder = new TempFolder();
        using var cluster = new JournalCluster(folder.Path);
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        return await new ReminderRun(cluster, application).MeasureAsync(pending, seconds) ? 0 : 1;
    }

    private async Task<bool> MeasureAsync(int pending, int seconds)
    {
        var none = await SteadyAsync("none pending", seconds);
        _reminders.Register("later", application.System.ActorOf(Props.Empty));
        var (clock, tomorrow) = (Stopwatch.StartNew(), DateTimeOffset.UtcNow.AddDays(1));
        await ScheduleAsync("later", pending, number => tomorrow.AddMilliseconds(number));
        var filling = clock.Elapsed;
        Console.WriteLine(
            $"scheduled {pending:N0} in {filling.TotalSeconds:F0} s; a server had at most "
            + $"{cluster.PeakMegabytes:F0} MB resident meanwhile");
        var full = await SteadyAsync($"{pending:N0} pending", seconds);

        var due = DateTimeOffset.UtcNow + TimeSpan.FromSeconds(5) + (2 * filling * Burst / pending);
        var last = (await DeliverAsync("burst", Burst, _ => due)).Max();
        Console.WriteLine($"{Burst:N0} due at once: the last came after {last / 1000:F1} s (at most 30)");
        var more = Math.Max(full.Server - none.Server, full.Heap - none.Heap);
        Console.WriteLine($"the pending reminders cost {more:F0} MB (at most 50)");
        return more <= 50 && full.Late <= 100 && last <= 30_000;
    }

    private async Task<(double Server, double Heap, double Late)> SteadyAsync(string name, int seconds)
    {
        foreach (var address in cluster.Seeds)
            await application.Raft.TakeSnapshotAsync(address, Within.Deadline);
        cluster.Dispose();
        await cluster.StartAsync();

        // The first round has the processes compile their code.
        var late = Array.Empty<double>();
        foreach (var round in (int[])[3, seconds])
        {
            var start = DateTimeOffset.UtcNow.AddSeconds(3 + (round / 5.0));
            late = await DeliverAsync(
                $"{Guid.NewGuid():N}", round * Rate, number => start.AddSeconds(number / (double)Rate));
        }

        Array.Sort(late);
        var (p99, heap) = (late[late.Length * 99 / 100], GC.GetTotalMemory(forceFullCollection: true) / 1e6);
        Console.WriteLine(
            $"{name}, {Rate:N0} due a second: late by {late[0]:F1} ms at least, {late[late.Length / 2]:F0} "
            + $"in the median, {p99:F0} at p99 (at most 100); a server has {cluster.PeakMegabytes:F0} MB "
            + $"resident, and the application a heap of {heap:F0} MB");
        return (cluster.PeakMegabytes, heap, late[0] < 0 ? double.PositiveInfinity : p99);
    }

    /// <returns>For each reminder, the milliseconds from its due time to its first arrival.</returns>
    private async Task<double[]> DeliverAsync(string name, int count, Func<int, DateTimeOffset> due)
    {
        var late = new ConcurrentDictionary<string, double>();
        var actor = application.System.ActorOf(Props.Create<Acknowledger>(late));
        _reminders.Register(name, actor);
        await ScheduleAsync(name, count, due);
        var deadline = due(count) - DateTimeOffset.UtcNow + (5 * Within.Deadline);
        await Within.Eventually("all reminders arrive", () => late.Count == count, deadline);
        await actor.GracefulStop(Within.Deadline);
        return [.. late.Values];
    }

    private async Task ScheduleAsync(string name, int count, Func<int, DateTimeOffset> due)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(1000))
            await _reminders.ApplyAsync(numbers.Select(number => ReminderChange.Schedule(
                Recipient.Actor(name), $"order-{number}", $"expire order {number}", due(number))));
    }

    private sealed class Acknowledger(ConcurrentDictionary<string, double> late) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var reminder = (Reminder)message;
            late.TryAdd(reminder.Key, (DateTimeOffset.UtcNow - reminder.Due).TotalMilliseconds);
            reminder.Acknowledge();
        }
    }
}
