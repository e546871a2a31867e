using System.Net;
using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Running;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>Failures that may fail requests, but lose no acknowledged one.</summary>
internal static class MishapSteps
{
    // Once one server refuses orders, they no longer fill the other disks. With this much, each refuses.
    private const int LastFreeBytes = 1_100_000;

    private static readonly TimeSpan ClockError = TimeSpan.FromMinutes(1);

    // The reserve grows with the state. Below 1 MiB, a single server no longer holds up the others.
    private static readonly int[] FreeBytes = [8_000_000, 4_000_000, 2_000_000, 1_600_000, 1_300_000];

    public static YearStep[] All { get; } =
    [
        new("kill-one", KillOneAsync) { IsPlanned = false },
        new("kill-leader", KillLeaderAsync) { IsPlanned = false },
        new("kill-all", KillAllAsync) { IsPlanned = false },
        new("lost-disk", LoseDiskAsync) { IsPlanned = false },
        new("full-disk", FillDiskAsync) { IsPlanned = false },
        new("wrong-clock", SetClockAsync) { IsPlanned = false },
    ];

    // It restarts at once, and ends its own leases.
    private static async Task KillOneAsync(ShopSite site, Random random)
    {
        site.Health.Excuse(ProblemTexts.ProjectionWaits);
        var machine = AnyServer(site, random);
        await site.LoseAsync(machine);
        await site.StartAsync(machine);
    }

    // It stays down until the other two serve alone.
    private static async Task KillLeaderAsync(ShopSite site, Random random)
    {
        var machine = await site.LeaderAsync();
        await site.LoseAsync(machine);
        await Task.Delay(TimeSpan.FromSeconds(10));
        await site.Load.AwaitSuccessesAsync(40);
        await site.StartAsync(machine);
    }

    private static async Task KillAllAsync(ShopSite site, Random random)
    {
        site.Health.Excuse(ProblemTexts.ProjectionStarts);
        await Task.WhenAll(site.Servers.Select(server => server.KillAsync()));
        await site.StartAsync(site.Servers);
    }

    private static async Task LoseDiskAsync(ShopSite site, Random random)
    {
        site.Health.Excuse(ProblemTexts.ProjectionWaits);
        var machine = AnyServer(site, random);
        await site.LoseAsync(machine);
        await TypeAsync("rm", "-r", machine.Data);
        await site.StartAsync(machine);
        await site.AwaitVotersAsync();
    }

    // Another program fills one disk, or all, until the monitoring notices.
    private static async Task FillDiskAsync(ShopSite site, Random random)
    {
        const string Full = ProblemTexts.DiskIsFull;
        site.Health.Excuse(Full);
        var machines = random.Next(2) == 0 ? site.Servers : [AnyServer(site, random)];
        await Task.WhenAll(machines.Select(FillAsync));
        await UntilAsync("the journal refuses orders as unavailable", () => site.Load.Answers.Count(
            answer => answer.Status == HttpStatusCode.ServiceUnavailable
                && answer.Request.StartsWith("PUT", StringComparison.Ordinal)) > 10);
        foreach (var machine in machines)
        {
            if (!site.Health.Reports(machine, Full)) await LeaveAsync(machine, LastFreeBytes);
            await site.Health.AwaitProblemAsync(machine, Full);
        }

        var old = site.Book.Orders.First(
            order => order is { IsErased: false, Placing.Effect: RequestEffect.Present });
        if (await site.Load.SendAsync(HttpMethod.Get, $"/orders/{old.Id}") != HttpStatusCode.OK)
            throw new StepFailedException($"With a full disk, the order {old.Id} cannot be read.");

        foreach (var machine in machines) await TypeAsync("rm", "-r", $"{machine.Disk}/other");

        async Task FillAsync(ShopMachine machine)
        {
            Directory.CreateDirectory($"{machine.Disk}/other");
            foreach (var left in FreeBytes.TakeWhile(_ => !site.Health.Reports(machine, Full)))
            {
                await LeaveAsync(machine, left);
                await Task.Delay(TimeSpan.FromSeconds(3));
            }
        }

        static Task LeaveAsync(ShopMachine machine, int freeBytes)
        {
            var size = Math.Max(new DriveInfo(machine.Disk).AvailableFreeSpace - freeBytes, 1);
            return TypeAsync("fallocate", "-l", $"{size}", $"{machine.Disk}/other/leaves-{freeBytes}");
        }
    }

    // A clock is a minute off, its server becomes the leader, and then the clock is set right. If a clock
    // jumped while its server leads, the backups could stay in doubt for longer than a year's run takes.
    private static async Task SetClockAsync(ShopSite site, Random random)
    {
        var machine = AnyServer(site, random);
        var offset = Path.Combine(machine.Etc, "clock");
        await File.WriteAllTextAsync(offset, "+0");
        machine.Variables["LD_PRELOAD"] =
            (await RunAsync("faketime", "now", "printenv", "LD_PRELOAD")).Out.Trim();
        machine.Variables["FAKETIME_TIMESTAMP_FILE"] = offset;
        machine.Variables["FAKETIME_CACHE_DURATION"] = "1";
        machine.Variables["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        machine.Variables["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
        await site.RollAsync(machine);
        machine.Variables.Clear();
        var id = await site.IdOfAsync(machine);

        var began = DateTime.UtcNow;
        site.Health.Excuse(ProblemTexts.OfWrongClock);
        await SetOffsetAsync(random.Next(2) == 0 ? ClockError : -ClockError);
        await UntilAsync("the status names the clock", async () =>
            (await RunAsync(site.Tool("status"))).Out.Contains("Its clock is", StringComparison.Ordinal));
        await site.Health.AwaitProblemAsync(await site.LeaderAsync(), ProblemTexts.ClockDiffers);
        await site.Health.AwaitProblemAsync(machine, ProblemTexts.ClockDiffers);
        await TypeAsync(site.Tool("transfer", id));
        await site.Load.AwaitSuccessesAsync(80);
        await SetOffsetAsync(TimeSpan.Zero);
        await site.Load.AwaitSuccessesAsync(30);

        site.AmbiguousUntil = DateTime.UtcNow + ClockError;
        var affected = site.Book.Orders.Where(order => order.Placing.Sent > began - OrderBook.PayWithin);
        foreach (var order in affected) order.ClockError = ClockError;

        async Task SetOffsetAsync(TimeSpan error)
        {
            Say($"the clock of {machine.Name} is now off by {error.TotalSeconds} s");
            await File.WriteAllTextAsync($"{offset}.new", $"{error.TotalSeconds:+0;-0}");
            File.Move($"{offset}.new", offset, overwrite: true);
        }
    }

    private static ShopMachine AnyServer(ShopSite site, Random random) =>
        site.Servers[random.Next(site.Servers.Count)];
}
