using System.Diagnostics;
using RaftAkka.Persistence.Benchmarks.Rivals;
using RaftAkka.Persistence.Benchmarks.Serving;
using static RaftAkka.Persistence.Benchmarks.Rivals.CounterCallers;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>One HTTP service on RaftAkka, beside plain SQL on replicated PostgreSQL.</summary>
internal sealed class RivalRun(CounterService service, RivalPlan plan, Action<string, double> add)
{
    // Enough to include the engine's flushes and compactions.
    private const int TurnsWithKeys = 9;
    private const double WarmCompilerPercent = 5;

    private static readonly TimeSpan WarmUpTurn = TimeSpan.FromSeconds(1);

    // After the fill and the replays, the servers' caches have other data than writes need.
    private static readonly TimeSpan CacheWarmUp = TimeSpan.FromSeconds(45);

    // An idle aggregate stays in memory for up to two minutes.
    private static readonly TimeSpan CoolDown = TimeSpan.FromSeconds(130);

    private readonly CounterCallers _callers = new(service.Addresses);

    /// <summary>
    /// Compares the first contender with each other. A machine's speed drifts within minutes, so all stay
    /// started and take short turns, whose order each round reverses.
    /// </summary>
    public static async Task RunAsync(RivalPlan plan)
    {
        var contenders = plan.Contenders;
        var tables = contenders.Skip(1).Select(other => new PairedFigures(contenders[0], other)).ToList();
        await StartOthersAsync([]);
        tables.ForEach(table => table.PrintWithPairs());

        Task StartOthersAsync(List<RivalRun> runs) => runs.Count == contenders.Length
            ? TakeTurnsAsync(runs, plan)
            : WithServiceAsync(new Contender(contenders[runs.Count]), async service =>
            {
                var own = runs.Count == 0 ? tables : [tables[runs.Count - 1]];
                var run = new RivalRun(
                    service, plan,
                    (row, value) => own.ForEach(table => table.Add(row, runs.Count == 0, value)));
                await run._callers.FillAsync();
                await run.WarmUpAsync((await service.ListTuningsAsync()).Length);
                await StartOthersAsync([.. runs, run]);
            });
    }

    /// <summary>The writes of one cluster of aggregates, before and after it has got many keys.</summary>
    public static async Task RunWithKeysAsync(int keys)
    {
        var (table, isFilled) = (new PairedFigures($"{keys:N0} more keys", "before"), false);
        await WithServiceAsync(new Contender("aggregates"), async service =>
        {
            var run = new RivalRun(service, new(), (row, value) => table.Add(row, isLeft: isFilled, value));
            await run._callers.FillAsync();
            await run.MeasureWritesAsync();
            await KeyFill.RunAsync(service.Servers, keys / Counters);
            run._callers.OnAddedToEach(keys / Counters);
            isFilled = true;
            await run._callers.ReadAllAsync();

            // The fill's compactions outlast it, and are no cost of having many keys.
            await BusyCores.WaitForIdleAsync();
            await run.MeasureWritesAsync();
        });
        table.Print();
    }

    /// <summary>Starts a contender for some work, and shows its logs after a failure.</summary>
    public static async Task WithServiceAsync(Contender contender, Func<CounterService, Task> work)
    {
        using var service = new CounterService();
        try
        {
            await service.StartAsync(contender);
            await work(service);
        }
        catch
        {
            Console.Error.WriteLine($"{contender.Title} has failed. Its logs end with:");
            Console.Error.WriteLine(string.Join('\n', service.LogEnds));
            throw;
        }
    }

    private static async Task TakeTurnsAsync(List<RivalRun> runs, RivalPlan plan)
    {
        foreach (var load in plan.Loads)
        {
            foreach (var run in runs) await run.PrepareAsync(load);
            for (var round = 0; round < plan.Rounds; round++, runs.Reverse())
                foreach (var run in runs) await run.MeasureTurnAsync(load);
        }

        if (plan.ColdLoads is not []) await TakeColdTurnsAsync(runs, plan);
        foreach (var run in runs) await run._callers.ReadAllAsync();
        Console.Error.WriteLine("Each counter has exactly its acknowledged additions.");
    }

    private static async Task TakeColdTurnsAsync(List<RivalRun> runs, RivalPlan plan)
    {
        const int WarmUps = 4;
        var count = plan.ColdLoads.Length * (WarmUps + plan.Rounds) * ColdCounters;
        var coolDowns = new List<Task>();
        foreach (var run in runs) coolDowns.Add(Task.Delay(await run.FillColdAsync(count)));
        await Task.WhenAll(coolDowns);

        foreach (var load in plan.ColdLoads)
        {
            foreach (var run in runs) await run.ChooseTuningAsync(load);
            for (var round = -WarmUps; round < plan.Rounds; round++, runs.Reverse())
                foreach (var run in runs)
                    if (round < 0) await run._callers.SendColdAsync(load);
                    else await run.MeasureAsync(load.Name, () => run._callers.SendColdAsync(load));
        }
    }

    /// <returns>The time until no instance has those counters in memory.</returns>
    private async Task<TimeSpan> FillColdAsync(int count)
    {
        var isDirect = service.Contender is { Name: "aggregates", HasSecret: false };
        await (isDirect ? KeyFill.AddColdAsync(service.Servers, count) : _callers.FillColdAsync(count));
        return isDirect || service.Contender!.NeedsPostgres ? TimeSpan.Zero : CoolDown;
    }

    private async Task PrepareAsync(CounterLoad load)
    {
        // While the others had their turns, idle aggregates may have left the memory.
        // A read may only load a copy at its own instance, whereas a write needs the aggregate's home.
        if (load is { Ids: > 1, WriteShare: > 0 }) await _callers.WriteAllAsync();
        if (load.Ids > 1) await _callers.ReadAllAsync();
        await ChooseTuningAsync(load);
        await _callers.SendAsync(load, plan.Turn / 3);
    }

    private async Task ChooseTuningAsync(CounterLoad load)
    {
        if (await service.ListTuningsAsync() is { Length: > 0 } tunings)
            Console.Error.WriteLine($"{load.Name}: {tunings[await TuneAsync(load, tunings.Length)]}");
    }

    private async Task MeasureWritesAsync()
    {
        await WarmUpAsync(tunings: 0);
        await _callers.SendAsync(CounterLoad.Writes, CacheWarmUp);
        for (var turn = 0; turn < TurnsWithKeys; turn++) await MeasureTurnAsync(CounterLoad.Writes);
        await _callers.ReadAllAsync();
    }

    // .NET compiles busy methods twice more, in the background. Each tuning can have methods of its own.
    private async Task WarmUpAsync(int tunings)
    {
        for (var pass = 1; pass <= plan.WarmUpsMax; pass++)
        {
            if (tunings > 0) await service.TuneAsync(pass % tunings);
            var cpu = new CpuShare(service.Processes);
            foreach (var load in plan.Loads)
            {
                Console.Error.Write($"{load.Name}: ");
                Console.Error.Write($"{(await _callers.SendAsync(load, WarmUpTurn)).Max():F0} ms at most; ");
            }

            var compiler = cpu.Compiler;
            Console.Error.WriteLine($"the compiler took {compiler:F0} % of a core in warm-up {pass}.");
            if (pass >= tunings && compiler <= WarmCompilerPercent) return;
        }

        Console.Error.WriteLine("The compiler is still busy, so this contender's figures are too poor.");
    }

    /// <returns>The number of the tuning with the highest rate, which is then in use.</returns>
    private async Task<int> TuneAsync(CounterLoad load, int tunings)
    {
        var rates = new List<double>();
        while (rates.Count < tunings)
        {
            await SwitchAsync(rates.Count);
            var clock = Stopwatch.StartNew();
            rates.Add((await _callers.SendAsync(load, plan.Turn / 3)).Count / clock.Elapsed.TotalSeconds);
        }

        var best = rates.IndexOf(rates.Max());
        await SwitchAsync(best);
        return best;

        // The short load opens the new pool's connections, and prepares their statements.
        async Task SwitchAsync(int tuning)
        {
            await service.TuneAsync(tuning);
            await _callers.SendAsync(load, plan.Turn / 6);
        }
    }

    private Task MeasureTurnAsync(CounterLoad load) =>
        MeasureAsync(load.Name, () => _callers.SendAsync(load, plan.Turn));

    private async Task MeasureAsync(string row, Func<Task<List<double>>> send)
    {
        var before = await service.ReadHeapsAsync();
        var switches = new ContextSwitches(service.Processes);
        var (cpu, clock) = (new CpuShare(service.Processes), Stopwatch.StartNew());
        var latencies = await send();
        var (rate, cores) = (latencies.Count / clock.Elapsed.TotalSeconds, (cpu.All - cpu.Compiler) / 100);
        add($"{row}: requests a second", rate);
        add($"{row}: median ms", PairedFigures.Percentile(latencies, 50));
        add($"{row}: p99 ms", PairedFigures.Percentile(latencies, 99));
        add($"{row}: µs of CPU", 1e6 * cores / rate);
        add($"{row}: sleeps of threads", (double)switches.Voluntary / latencies.Count);
        add($"{row}: MB", ProcessMemory.MegabytesOf(service.Processes));
        var after = await service.ReadHeapsAsync();
        add($"{row}: kB allocated", (after.Kilobytes - before.Kilobytes) / latencies.Count);
        add($"{row}: ms of pauses in a turn", after.PausedMs - before.PausedMs);
    }
}
