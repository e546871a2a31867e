using System.Net;
using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Overload;

/// <summary>The loads of the campaign. Each prints its figures, and returns its violations.</summary>
internal sealed class OverloadParts(IPEndPoint[] servers)
{
    // The ordinary load after an overload, as a share of the capacity.
    private const double AftermathShare = 0.3;
    private const double RiseMin = 1.1;

    private static readonly TimeSpan WarmUpStep = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(20);

    private long _keys;

    /// <summary>Measures the capacity for commands to so many ids, and then exceeds it.</summary>
    public async Task<string[]> BurstAsync(int ids, TimeSpan length)
    {
        // A cold service is slower, which would make the overload too light. Few callers leave the cores to
        // .NET's compiler, and many callers reach further code.
        foreach (var callers in (int[])[ClosedLoad.Connections, servers.Length, servers.Length])
            await MeasureAsync($"warm-up with {callers} callers", Next, WarmUpStep, callers);
        var capacity = await MeasureCapacityAsync(Next, length / 3);

        using var load = new OpenLoad(servers, Next);
        var rate = BurstVerdict.Factor * capacity;
        var cpuBefore = Environment.CpuUsage.TotalTime;
        var began = DeployClock.Now;
        await load.OfferAsync(rate, length);
        var end = DeployClock.Now;
        var elapsed = end - began;
        var succeeded = load.Counts.Successes / elapsed.TotalSeconds;
        var cores = (Environment.CpuUsage.TotalTime - cpuBefore) / elapsed;
        Say($"the overload has ended; the generator took {cores:0.00} cores");

        await load.OfferAsync(AftermathShare * capacity, Aftermath);
        await load.DrainAsync();
        var verdict =
            new BurstVerdict(capacity, rate * (length / elapsed), succeeded, load.Counts.LastFailure - end);
        Say($"{load.Counts}");
        Say($"{verdict}");
        return [.. verdict.Violations()];

        TicketCall Next() => new(Random.Shared.Next(ids), Interlocked.Increment(ref _keys));
    }

    /// <summary>Writes to so many new ids, and then queries as many that have no events.</summary>
    public async Task<string[]> PassIdsAsync(int count) =>
    [
        .. await PassAsync("commands", count, number => new(number, Key: number)),
        .. await PassAsync("queries", count, number => new(count + number, Key: null)),
    ];

    /// <summary>Floods the view of the last copy, which the service must have.</summary>
    public Task<string[]> QueryAsync() => new QueryBurst(servers[^1]).RunAsync();

    private static void Say(string text) => Console.WriteLine($"{DeployClock.Show(DeployClock.Now)} {text}");

    // How long .NET compiles depends on the machine, so this repeats until the rate has stopped rising.
    private async Task<double> MeasureCapacityAsync(Func<TicketCall> next, TimeSpan length)
    {
        for (var before = 0.0; ;)
        {
            var rate = await MeasureAsync("capacity", next, length);
            if (rate <= RiseMin * before) return Math.Max(rate, before);

            before = rate;
        }
    }

    private async Task<double> MeasureAsync(
        string name, Func<TicketCall> next, TimeSpan length, int callers = ClosedLoad.Connections)
    {
        var end = DeployClock.Now + length;
        return (await RunClosedAsync(name, () => DeployClock.Now < end ? next() : null, callers)).Rate;
    }

    private async Task<string[]> PassAsync(string name, int count, Func<long, TicketCall> callOf)
    {
        var made = 0L;
        var (successes, _) = await RunClosedAsync(
            name, () => Interlocked.Increment(ref made) is var at && at <= count ? callOf(at) : null);
        return successes == count ? [] : [$"{count - successes} of {count} {name} have failed"];
    }

    private async Task<(long Successes, double Rate)> RunClosedAsync(
        string name, Func<TicketCall?> next, int callers = ClosedLoad.Connections)
    {
        var began = DeployClock.Now;
        var counts = await ClosedLoad.RunAsync(servers, next, callers);
        var rate = counts.Successes / (DeployClock.Now - began).TotalSeconds;
        Say($"{name}: {rate:0} a second; {counts}");
        return (counts.Successes, rate);
    }
}
