using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tiers;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>
/// Reminders on three servers with default settings. Any writes fill the log's cache and the write buffers.
/// So the peak of memory with pending reminders is compared with that after as many writes that leave none.
/// </summary>
internal sealed class ReminderRun(JournalCluster cluster, Application application)
{
    private const int Rate = 1000;
    private const int Burst = 100_000;
    private const int Batch = 1000;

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
        Console.WriteLine($"a new server has {cluster.PeakMegabytes:F0} MB resident");
        _reminders.Register("later", application.System.ActorOf(Props.Empty));
        var tomorrow = DateTimeOffset.UtcNow.AddDays(1);
        for (var written = 0; written < pending; written += Batch)
            await ScheduleAsync("later", Batch, number => tomorrow.AddMilliseconds(number));
        await _reminders.ApplyAsync(Enumerable.Range(0, Batch)
            .Select(number => ReminderChange.Cancel(Recipient.Actor("later"), KeyOf(number))));
        var none = await SteadyAsync("none pending", seconds);

        var clock = Stopwatch.StartNew();
        await ScheduleAsync("later", pending, number => tomorrow.AddMilliseconds(number));
        var filling = clock.Elapsed;
        Console.WriteLine($"scheduled {pending:N0} in {filling.TotalSeconds:F0} s");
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
        var start = DateTimeOffset.UtcNow.AddSeconds(2 + (seconds / 10.0));
        var late = await DeliverAsync(
            $"{Guid.NewGuid():N}", seconds * Rate, number => start.AddSeconds(number / (double)Rate));
        Array.Sort(late);
        var (p99, heap) = (late[late.Length * 99 / 100], GC.GetTotalMemory(forceFullCollection: true) / 1e6);
        Console.WriteLine(
            $"{name}, {Rate:N0} due a second: late by {late[0]:F1} ms at least, {late[late.Length / 2]:F0} "
            + $"in the median, {p99:F0} at p99 (at most 100); a server has had {cluster.PeakMegabytes:F0} "
            + $"MB resident, and the application a heap of {heap:F0} MB");
        return (cluster.PeakMegabytes, heap, late[0] < 0 ? double.PositiveInfinity : p99);
    }

    /// <returns>For each reminder, the milliseconds from its due time to its first arrival.</returns>
    private async Task<double[]> DeliverAsync(string name, int count, Func<int, DateTimeOffset> due)
    {
        var late = new ConcurrentDictionary<string, double>();
        var actor = application.System.ActorOf(Props.Create<Acknowledger>(late));
        _reminders.Register(name, actor);
        await ScheduleAsync(name, count, due);
        var deadline = due(count) - DateTimeOffset.UtcNow + (5 * Patience.Limit);
        await Within.Eventually("all reminders arrive", () => late.Count == count, deadline);
        await actor.GracefulStop(Patience.Limit);
        return [.. late.Values];
    }

    private async Task ScheduleAsync(string name, int count, Func<int, DateTimeOffset> due)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(Batch))
            await _reminders.ApplyAsync(numbers.Select(number => ReminderChange.Schedule(
                Recipient.Actor(name), KeyOf(number), $"expire order {number}", due(number))));
    }

    private static string KeyOf(int number) => $"order-{number}";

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
