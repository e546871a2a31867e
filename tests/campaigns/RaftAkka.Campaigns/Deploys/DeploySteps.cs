namespace RaftAkka.Campaigns.Deploys;

/// <summary>What operators and accidents do to the service. The faults hit its oldest copy.</summary>
internal sealed class DeploySteps(ServiceCopies copies, ReadinessBalancer balancer, DepositLoad load)
{
    /// <summary>The kinds of parts that a release can add.</summary>
    public static readonly string[] Parts = ["region", "singleton", "daemon", "projection", "view"];

    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(3);

    // Akka rebalances every 10 s.
    private static readonly TimeSpan RebalanceTime = TimeSpan.FromSeconds(12);

    private readonly WalletReader _reader = new(balancer);

    private int Release => copies.Running[0].Release;

    public DeployStep FirstStart() => new("first start", DeployStepKind.Planned, async () =>
    {
        var started = Enumerable.Range(0, DeploySetup.Servers).Select(copy => copies.Start(copy, 1)).ToList();
        var began = started[0].Began;
        await AwaitReadyAsync(began);
        var ready = DeployClock.Now;
        var answered = await _reader.ProbeAsync(DepositLoad.Wallets[..1], RecoveryTimeout);
        await _reader.ReadEventsAsync();
        load.Start();
        return $"ready after {Seconds(ready - began)}, first answer after {Seconds(answered - began)}";
    });

    /// <summary>Replaces one copy after the other, the last first, as a StatefulSet does.</summary>
    public DeployStep Deploy(int release) =>
        new($"deploy release {release}", DeployStepKind.Planned, () => DeployAsync(release));

    /// <summary>
    /// Switches to typed values in two deploys, changes the event's class in one, and takes that one back.
    /// Releases 1 and 2 cannot read the events afterwards.
    /// </summary>
    public DeployStep[] ChangeEvents() =>
    [
        DeployAndCount("read typed values", release: 2),
        DeployAndCount("write typed values", release: 3),
        new("use an enum", DeployStepKind.Planned, async () =>
        {
            load.UseChannels("Web", "Shop");
            await HoldAsync(RebalanceTime);
            return await CountEventsAsync();
        }),
        DeployAndCount("rename the event, add a member, insert an enum value", release: 4),
        DeployAndCount("roll that back", release: 3),
    ];

    /// <summary>Deploys a release with further parts. They must then work through every copy.</summary>
    public DeployStep Add(int release, params string[] parts) =>
        new($"add a {string.Join(", a ", parts)}", DeployStepKind.Planned, async () =>
        {
            var times = await DeployAsync(release, parts);
            var deployed = DeployClock.Now;
            foreach (var process in copies.Running) await _reader.AwaitAdditionsAsync(process.Copy);
            return $"{times}; the new parts answered {Seconds(DeployClock.Now - deployed)} later";
        });

    /// <summary>Takes back what <see cref="Add"/> has deployed.</summary>
    public DeployStep Remove(string part) =>
        new($"remove the {part}", DeployStepKind.Planned, () => DeployAsync(Release));

    /// <summary>Shards still move to the last copy of a deploy after it has become ready.</summary>
    public DeployStep Rebalance() => new("rebalancing after the deploys", DeployStepKind.Planned, async () =>
    {
        await HoldAsync(RebalanceTime);
        return $"only the load, for {Seconds(RebalanceTime)}";
    });

    public DeployStep Scale() => new("3 to 5 to 3 copies", DeployStepKind.Planned, async () =>
    {
        var added = Enumerable.Range(DeploySetup.Servers, DeploySetup.CopiesMax - DeploySetup.Servers)
            .Select(copy => copies.Start(copy, Release)).ToList();
        await AwaitReadyAsync(added[0].Began);
        await HoldAsync(RebalanceTime);
        var moved = 0;
        foreach (var process in added) moved += (await _reader.WalletsOfAsync(process)).Count;
        foreach (var process in Enumerable.Reverse(added)) await copies.StopAsync(process.Copy);
        return $"the two added copies had {moved} of {DepositLoad.Wallets.Length} wallets";
    });

    public DeployStep Kill() => new("kill -9 and restart", DeployStepKind.Fault, async () =>
    {
        var oldest = copies.Oldest;
        var process = copies.Running.Single(process => process.Copy == oldest);
        var wallets = await _reader.WalletsOfAsync(process);

        // Without wallets of its own, there is nothing to measure.
        for (var end = DeployClock.Now + RecoveryTimeout; wallets.Count == 0;)
        {
            if (DeployClock.Now > end) throw new TimeoutException($"Copy {oldest} gets no wallets.");
            await HoldAsync(RebalanceTime);
            wallets = await _reader.WalletsOfAsync(process);
        }

        return $"copy {oldest}: {await KillAndRestartAsync([oldest], wallets)}";
    });

    public DeployStep KillAll() => new("kill -9 of all and restart", DeployStepKind.Fault, () =>
        KillAndRestartAsync([.. copies.Running.Select(process => process.Copy)], DepositLoad.Wallets));

    public DeployStep Pause(TimeSpan length) =>
        new($"pause of {Seconds(length)}", DeployStepKind.Fault, () => PauseAsync(length));

    /// <param name="length">How long the copy reaches neither the others nor the load balancer.</param>
    /// <param name="cut">Cuts a copy off, or connects it again.</param>
    public DeployStep Partition(TimeSpan length, Action<int, bool> cut) =>
        new($"partition of {Seconds(length)}", DeployStepKind.Fault, async () =>
        {
            var oldest = copies.Oldest;
            cut(oldest, true);
            await HoldAsync(length);
            cut(oldest, false);
            await RecoverAsync();
            return $"copy {oldest}";
        });

    /// <summary>Waits until the copies are ready, the wallets take deposits, and the jobs work.</summary>
    public async Task AwaitServiceAsync(TimeSpan jobsSince)
    {
        var began = DeployClock.Now;
        await AwaitAsync("each wallet takes a deposit", () => load.HasServedAll(began));
        await AwaitAsync("the singleton and each worker work", () => !copies.Jobs.IdleSince(jobsSince).Any());
        await AwaitReadyAsync(began);
    }

    private static string Seconds(TimeSpan time) => $"{time.TotalSeconds:0.#} s";

    private DeployStep DeployAndCount(string name, int release) => new(
        $"{name} (release {release})", DeployStepKind.Planned,
        async () => $"{await DeployAsync(release)}; {await CountEventsAsync()}");

    private async Task<string> CountEventsAsync()
    {
        var channels = (await _reader.ReadEventsAsync()).Values.SelectMany(events => events)
            .CountBy(stored => stored.Channel ?? "none");
        return $"events by channel: {string.Join(", ", channels.Select(same => $"{same.Key} {same.Value}"))}";
    }

    private async Task<string> DeployAsync(int release, params string[] adds)
    {
        var times = new List<string>();
        foreach (var copy in copies.Running.Select(process => process.Copy).Reverse())
        {
            var signalled = DeployClock.Now;
            await copies.StopAsync(copy);
            var began = copies.Start(copy, release, adds).Began;
            await AwaitReadyAsync(began);
            times.Add(
                $"copy {copy} stopped in {Seconds(began - signalled)}, "
                + $"ready in {Seconds(DeployClock.Now - began)}");

            // The first copy is alone with its new parts. Only a view runs without the other copies.
            if (times.Count > 1) continue;
            foreach (var part in adds.Except(["view"]))
                await _reader.AwaitDegradedAsync(copy, $"added-{part}");
        }

        return string.Join("; ", times);
    }

    private async Task<string> PauseAsync(TimeSpan length)
    {
        var oldest = copies.Oldest;
        var began = DeployClock.Now;
        await copies.PauseAsync(oldest, () => HoldAsync(length));
        await RecoverAsync();
        var late = copies.Jobs.LateWork().Where(work => work.Record.Time > began).ToList();
        var lastLate = late.Select(work => work.AfterWaking).DefaultIfEmpty().Max();
        return late.Count == 0
            ? $"copy {oldest}: it did no work beside a successor"
            : $"copy {oldest}: it worked {late.Count} times beside a successor, "
                + $"within {lastLate.TotalMilliseconds:0} ms of waking up";
    }

    private async Task<string> KillAndRestartAsync(int[] victims, IReadOnlyCollection<string> wallets)
    {
        var release = Release;
        copies.Kill(victims);
        var started = victims.Select(copy => copies.Start(copy, release)).ToList();
        var began = started[0].Began;
        var probing = _reader.ProbeAsync(wallets, RecoveryTimeout);
        await AwaitReadyAsync(DeployClock.Now);
        var ready = DeployClock.Now;
        await AwaitAsync("the wallets answer", () => probing.IsCompleted);
        var answered = await probing;
        await RecoverAsync();
        var listening = started.TrueForAll(process => process.Listening.IsCompleted)
            ? Seconds(started.Max(process => process.Listening.Result) - began)
            : "an unknown time";
        return $"{wallets.Count} wallets answered {Seconds(answered - began)} after the new start; "
            + $"listening after {listening}, ready after {Seconds(ready - began)}";
    }

    // A copy that was downed meanwhile needs a moment to notice it.
    private async Task RecoverAsync()
    {
        await HoldAsync(2 * JobJudge.WakingGrace);
        await AwaitServiceAsync(jobsSince: DeployClock.Now);
    }

    private Task AwaitReadyAsync(TimeSpan since) => AwaitAsync(
        "all copies are ready",
        () => copies.Running.All(process =>
            balancer.IsReady(process.Copy, since > process.Began ? since : process.Began)));

    private Task HoldAsync(TimeSpan length)
    {
        var end = DeployClock.Now + length;
        return AwaitAsync("the time is over", () => DeployClock.Now >= end);
    }

    private Task AwaitAsync(string what, Func<bool> holds) => Testing.Within.Eventually(
        what,
        () =>
        {
            copies.RestartEnded();
            return holds();
        },
        RecoveryTimeout);
}
