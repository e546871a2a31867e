using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Messages;

/// <summary>Refunds a show through a <see cref="CardProvider"/>, while customers go on buying.</summary>
internal sealed class RefundsPart(MessageCluster cluster)
{
    private const int Release = 3;

    // The customers use the other two.
    private const int Victim = 2;

    private const int Rounds = 3;
    private const long DriverBytes = 200_000_000;

    // The warm-up ends with the first pass in which the copies compile fewer methods. Cold ones compile tens
    // of thousands.
    private const int WarmMethods = 1000;
    private const int WarmUpRefunds = 2000;

    private static readonly TimeSpan PurchaseInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private int _purchases;

    /// <summary>The template's spin limit, and its 16 MiB for new objects.</summary>
    public static string[] Variables => [DeploySetup.NoSpinning, "DOTNET_GCgen0size=0x1000000"];

    /// <returns>The violations.</returns>
    public async Task<string[]> RunAsync(int count, bool kills)
    {
        await cluster.StartAsync(Release, MessageCluster.All);
        await WarmUpAsync();

        // A collection in this process would count as the service's delay.
        GC.TryStartNoGCRegion(DriverBytes);

        // A kill delays purchases by itself.
        if (kills) return await RefundBesidePurchasesAsync("refunds", count, kills, times: []);

        // The 99th percentile of one round rests on a dozen purchases, and the machine's speed drifts.
        List<double> usual = [], besideWrites = [], besideRefunds = [];
        var violations = new List<string>();
        for (var round = 1; round <= Rounds; round++)
        {
            usual.AddRange(await BuyDuringAsync(Task.Delay(TimeSpan.FromSeconds(count / 100.0))));
            besideWrites.AddRange(await BuyDuringAsync(WriteAsync($"writes{round}", count)));
            violations.AddRange(
                await RefundBesidePurchasesAsync($"refunds{round}", count, kills, besideRefunds));
        }

        MessageCluster.Say($"purchases alone: {Describe(usual)}");
        MessageCluster.Say($"beside plain writes: {Describe(besideWrites)}");
        MessageCluster.Say($"beside refunds: {Describe(besideRefunds)}");
        var isSlowed = Percentile(besideRefunds, 99) > 1.5 * Percentile(usual, 99);
        return isSlowed ? [.. violations, "purchases were slowed"] : [.. violations];
    }

    private static double Percentile(IReadOnlyCollection<double> times, int percent) =>
        times.Order().ElementAt((times.Count - 1) * percent / 100);

    private static string Describe(IReadOnlyCollection<double> times) =>
        $"median {Percentile(times, 50):0.0} ms, p90 {Percentile(times, 90):0.0} ms, "
        + $"p99 {Percentile(times, 99):0.0} ms";

    // A cold service spends its cores on .NET's compiler. That would raise the usual times, and let slowed
    // purchases pass.
    private async Task WarmUpAsync()
    {
        for (var pass = 0; ; pass++)
        {
            var before = await CountCompiledAsync();
            await RefundBesidePurchasesAsync($"warm-up{pass}", WarmUpRefunds, kills: false, times: []);
            if (await CountCompiledAsync() - before < WarmMethods) return;
        }
    }

    private async Task<long> CountCompiledAsync() =>
        (await Task.WhenAll(MessageCluster.All.Select(copy => cluster.GetAsync<long>("compiled", copy))))
        .Sum();

    // The least that refunds can cost on this machine: one write for each, at their pace.
    private async Task WriteAsync(string show, int count)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(33));
        var writes = new List<Task>();
        foreach (var some in Enumerable.Range(0, count).Chunk(3))
        {
            await timer.WaitForNextTickAsync();
            writes.AddRange(some.Select(number => cluster.PostAsync($"purchases/{show}-{number}")));
        }

        await Task.WhenAll(writes);
    }

    private async Task<string[]> RefundBesidePurchasesAsync(
        string show, int count, bool kills, List<double> times)
    {
        var refunding = RefundAsync(show, count, kills);
        times.AddRange(await BuyDuringAsync(refunding));
        return await refunding;
    }

    private async Task<string[]> RefundAsync(string show, int count, bool kills)
    {
        using var provider = new CardProvider();
        var began = DeployClock.Now;
        foreach (var some in Enumerable.Range(0, count).Select(number => $"{show}-{number}").Chunk(1000))
            await cluster.PostAsync(
                $"purchases/{show}/cancel", new { Purchases = some, Provider = provider.Address });
        if (kills)
        {
            await AwaitRefundsAsync(count / 3);
            cluster.Kill(Victim);
        }

        await AwaitRefundsAsync(count);
        var (seconds, (_, refused, repeated)) = ((DeployClock.Now - began).TotalSeconds, provider.Counts);
        MessageCluster.Say($"{show}: {count:N0} in {seconds:0.0} s; {refused} refused, {repeated} repeated");

        // The promise is 30 s for 2,000. The provider stays until the last answers are on their way.
        await Task.Delay(TimeSpan.FromMilliseconds(200));
        string?[] violations =
        [
            seconds > 10 + (count / 100.0) ? $"the refunds took {seconds:0.0} s" : null,
            refused >= 0.02 * count ? $"{refused} calls were refused" : null,
        ];
        return [.. violations.OfType<string>()];

        Task AwaitRefundsAsync(int wanted) =>
            Within.Eventually($"{wanted} are refunded", () => provider.Counts.Refunded >= wanted, Patience);
    }

    // Returns the milliseconds of each. No purchase waits for an earlier one.
    private async Task<double[]> BuyDuringAsync(Task work)
    {
        var purchases = new List<Task<double>>();
        using var timer = new PeriodicTimer(PurchaseInterval);
        do purchases.Add(BuyAsync(++_purchases));
        while (await timer.WaitForNextTickAsync() && !work.IsCompleted);

        await work;
        var times = await Task.WhenAll(purchases);
        var p99 = Percentile(times, 99);
        var slowest = times.Index().Where(one => one.Item >= p99)
            .Select(one => $"{one.Item:0} ms at {(one.Index * PurchaseInterval).TotalSeconds:0.0} s");
        MessageCluster.Say($"purchases: {Describe(times)}; the slowest: {string.Join(", ", slowest)}");
        return times;
    }

    private async Task<double> BuyAsync(int number)
    {
        var began = DeployClock.Now;
        await cluster.PostAsync($"purchases/{number}", copy: number % Victim);
        return (DeployClock.Now - began).TotalMilliseconds;
    }
}
