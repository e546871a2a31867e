using System.Diagnostics;
using RaftAkka.Persistence.Benchmarks.Rivals;
using RaftAkka.Persistence.Benchmarks.Serving;
using static RaftAkka.Persistence.Benchmarks.Rivals.CounterCallers;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>One HTTP service on RaftAkka, beside plain SQL on replicated PostgreSQL.</summary>
internal sealed class RivalRun(CounterService service, Action<string, double> add)
{
    private const int Turns = 3;
    private const int WarmUpsMax = 30;
    private const double WarmCompilerPercent = 5;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(3);

    private static readonly CounterLoad[] Loads =
    [
        new("writes", Writes: true, Counters, ConnectionsMax),
        new("reads", Writes: false, Counters, ConnectionsMax),
        new("writes to one id", Writes: true, Counters: 1, ConnectionsMax),
        new("writes, one connection", Writes: true, Counters, Connections: 1),
        new("reads, one connection", Writes: false, Counters, Connections: 1),
    ];

    private readonly CounterCallers _callers = new(service.Addresses);

    /// <summary>
    /// Compares the first contender with each other. One runs at a time, because even an idle cluster takes
    /// CPU time. Each round reverses their order.
    /// </summary>
    public static async Task RunAsync(int rounds, string[] contenders)
    {
        var tables = contenders.Skip(1).Select(other => new PairedFigures(contenders[0], other)).ToList();
        var order = contenders.Index().ToList();
        for (var round = 0; round < rounds; round++, order.Reverse())
            foreach (var (number, title) in order)
            {
                var own = number == 0 ? tables : [tables[number - 1]];
                await WithServiceAsync(
                    new Contender(title), service => new RivalRun(service, Add).MeasureAllAsync());

                void Add(string row, double value) =>
                    own.ForEach(table => table.Add(row, isLeft: number == 0, value));
            }

        tables.ForEach(table => table.Print());
    }

    /// <summary>The writes of one cluster of aggregates, before and after it has got many keys.</summary>
    public static async Task RunWithKeysAsync(int keys)
    {
        var (table, isFilled) = (new PairedFigures($"{keys:N0} more keys", "before"), false);
        await WithServiceAsync(new Contender("aggregates"), async service =>
        {
            var run = new RivalRun(service, (row, value) => table.Add(row, isLeft: isFilled, value));
            await run._callers.FillAsync();
            await run.MeasureWritesAsync();
            await KeyFill.RunAsync(service.Servers, keys / Counters);
            run._callers.OnAddedToEach(keys / Counters);
            isFilled = true;
            await run._callers.ReadAllAsync();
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

    private async Task MeasureAllAsync()
    {
        var tunings = await service.ListTuningsAsync();
        await _callers.FillAsync();
        await WarmUpAsync(tunings.Length);
        foreach (var load in Loads)
        {
            if (tunings.Length > 0)
                Console.Error.WriteLine($"{load.Name}: {tunings[await TuneAsync(load, tunings.Length)]}");
            for (var turn = 0; turn < Turns; turn++) await MeasureTurnAsync(load);
        }

        await _callers.ReadAllAsync();
        Console.Error.WriteLine("Each counter has exactly its acknowledged additions.");
    }

    // More turns than in a comparison, so that they include the engine's flushes and compactions.
    private async Task MeasureWritesAsync()
    {
        await WarmUpAsync(tunings: 0);
        for (var turn = 0; turn < 3 * Turns; turn++) await MeasureTurnAsync(Loads[0]);
        await _callers.ReadAllAsync();
    }

    // .NET compiles busy methods twice more, in the background. Each tuning can have methods of its own.
    private async Task WarmUpAsync(int tunings)
    {
        for (var pass = 1; pass <= WarmUpsMax; pass++)
        {
            if (tunings > 0) await service.TuneAsync(pass % tunings);
            var cpu = new CpuShare(service.Processes);
            foreach (var load in Loads)
            {
                Console.Error.Write($"{load.Name}: ");
                Console.Error.Write($"{(await _callers.SendAsync(load, Turn / 3)).Max():F0} ms at most; ");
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
            rates.Add((await _callers.SendAsync(load, Turn / 3)).Count / clock.Elapsed.TotalSeconds);
        }

        var best = rates.IndexOf(rates.Max());
        await SwitchAsync(best);
        return best;

        // The short load opens the new pool's connections, and prepares their statements.
        async Task SwitchAsync(int tuning)
        {
            await service.TuneAsync(tuning);
            await _callers.SendAsync(load, Turn / 6);
        }
    }

    private async Task MeasureTurnAsync(CounterLoad load)
    {
        var before = await service.ReadHeapsAsync();
        var (cpu, clock) = (new CpuShare(service.Processes), Stopwatch.StartNew());
        var latencies = await _callers.SendAsync(load, Turn);
        var (rate, cores) = (latencies.Count / clock.Elapsed.TotalSeconds, (cpu.All - cpu.Compiler) / 100);
        add($"{load.Name}: requests a second", rate);
        add($"{load.Name}: median ms", PairedFigures.Percentile(latencies, 50));
        add($"{load.Name}: p99 ms", PairedFigures.Percentile(latencies, 99));
        add($"{load.Name}: µs of CPU", 1e6 * cores / rate);
        add($"{load.Name}: MB", ProcessMemory.MegabytesOf(service.Processes));
        var after = await service.ReadHeapsAsync();
        add($"{load.Name}: kB allocated", (after.Kilobytes - before.Kilobytes) / latencies.Count);
        add($"{load.Name}: ms of pauses in a turn", after.PausedMs - before.PausedMs);
    }
}
