using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Running;
using RaftAkka.Campaigns.Year.Steps;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year;

/// <summary>Takes the template's application through the steps of a year, and checks it after each.</summary>
internal sealed class YearRun(ShopSite site, int seed)
{
    private const int ShownMax = 10;

    private readonly List<string> _summary = [];
    private int _faults;

    public static async Task<int> RunAsync(string build, string folder, int seed, string[] names)
    {
        if (NetworkInterface.GetAllNetworkInterfaces().Any(IsOutward))
        {
            Console.Error.WriteLine(
                "This machine has a network. Start the year with tests/campaigns/year/run.sh.");
            return 2;
        }

        if ((names is [] ? YearPlan.Draw(seed) : YearPlan.Of(names)) is not { } plan)
        {
            Console.Error.WriteLine(
                "A step is unknown, or would not find the release that it needs. These are the steps: "
                + string.Join(", ", YearPlan.All.Select(step => $"{step.Name} (release {step.Needs})")));
            return 2;
        }

        Directory.SetCurrentDirectory(folder);
        Say($"tests/campaigns/year/run.sh {seed} {string.Join(' ', plan.Steps.Select(step => step.Name))}");
        await using var site = new ShopSite(build, plan.FirstRelease, seed);
        return await new YearRun(site, seed).RunAsync(plan) ? 0 : 1;
    }

    private static bool IsOutward(NetworkInterface one) =>
        one.OperationalStatus == OperationalStatus.Up
            && one.NetworkInterfaceType != NetworkInterfaceType.Loopback;

    private async Task<bool> RunAsync(YearPlan plan)
    {
        var clock = Stopwatch.StartNew();
        try
        {
            await FirstStart.RunAsync(site);
            await RunAsync(new YearStep("first-orders", (_, _) => Task.CompletedTask) { IsPlanned = true });
            foreach (var step in plan.Steps) await RunAsync(step);
            await TypeAsync("raftakka-journal", "backups", "check", ShopSite.Target);
        }
        catch (Exception e) when (e is StepFailedException or TimeoutException or HttpRequestException
            or OperationCanceledException)
        {
            Report([e.Message, .. site.Health.TakeFaults()]);
            _summary.Add($"The year has ended early. {e.Message}");
            ShowFailures(site.Load.Answers);
            await ShowStatusAsync();
        }

        Console.WriteLine($"\n{"step",-20} seconds requests failed longest wait faults");
        foreach (var line in _summary) Console.WriteLine(line);
        Console.WriteLine($"Seed {seed}: {_faults} faults in {clock.Elapsed.TotalMinutes:0.0} minutes.");
        return _faults == 0;
    }

    private async Task RunAsync(YearStep step)
    {
        Console.WriteLine();
        Say($"== {step.Name}, at a load average of {File.ReadAllText("/proc/loadavg").Split(' ')[0]}");
        var clock = Stopwatch.StartNew();
        var faultsBefore = _faults;

        site.Load.Resume();
        await site.Load.AwaitSuccessesAsync(20);
        await step.RunAsync(site, YearPlan.RandomOf(step, seed));
        await site.Health.AwaitHealthyAsync();
        await site.Load.AwaitSuccessesAsync(20);
        await site.Load.PauseAsync();
        site.Health.EndExcuses();

        var answers = site.Load.Answers;
        var failed = answers.Count(answer => answer.Failure is not null);
        ShowFailures(answers);
        if (step.IsPlanned && failed > 0)
            Report([$"This step is planned, but {failed} requests have failed."]);
        if (answers.FirstOrDefault(one => one.Status == HttpStatusCode.InternalServerError) is { } faulted)
            Report([$"No step breaks the application's code, but a request got {faulted.Failure}"]);
        CheckSurvivors(answers);
        await CheckAsync();
        Report(site.Health.TakeFaults());

        _summary.Add(
            $"{step.Name,-20} {clock.Elapsed.TotalSeconds,7:0} {answers.Length,8} {failed,6} "
            + $"{answers.Max(answer => answer.Took).TotalSeconds,10:0.0} s {_faults - faultsBefore,6}");
        Say(_summary[^1]);
    }

    private async Task ShowStatusAsync()
    {
        try
        {
            Say((await Transcript.RunAsync(site.Tool("status"))).Out);
        }
        catch (TimeoutException e)
        {
            Say(e.Message);
        }
    }

    private void CheckSurvivors(ShopAnswer[] answers)
    {
        var lost = site.LostInstance;
        site.LostInstance = null;
        if (lost is null) return;

        var toOthers = answers.Where(answer => answer.Instance != lost.Index).ToList();
        var failed = toOthers.Count(answer => answer.Failure is not null);
        var outcome = $"{failed} of {toOthers.Count} requests to the surviving instances have failed.";
        if (failed > 0) Report([outcome]);
        else Say(outcome);
    }

    private async Task CheckAsync()
    {
        using var reader = new ShopReader(site);
        var seen = await reader.ReadAsync();
        var faults = new ShopChecker(site.Book, seen).Faults();
        Report(faults);

        // Each later check would only repeat them.
        if (faults is not []) throw new StepFailedException("The data differs from the record of requests.");

        site.Book.Settle(seen);
        Say($"as recorded: {seen.Orders.Count} orders, {seen.Customers.Count} customers, "
            + $"{seen.Reminders.Count} reminders, the projection, and {seen.Views.Count} views");
    }

    private static void ShowFailures(ShopAnswer[] answers)
    {
        var kinds = answers.Where(answer => answer.Failure is not null)
            .GroupBy(answer => string.Concat(answer.Failure!.Take(60)));
        foreach (var kind in kinds.Take(ShownMax))
        {
            var first = kind.First();
            Say($"{kind.Count()} failed like {first.Request} at {first.Sent:HH:mm:ss.f}: {first.Failure}");
        }
    }

    private void Report(IReadOnlyList<string> faults)
    {
        _faults += faults.Count;
        foreach (var fault in faults.Take(ShownMax)) Say($"FAULT {fault}");
    }
}
