using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Messages;

/// <summary>Refunds a show through a <see cref="CardProvider"/>, while customers go on buying.</summary>
internal sealed class RefundsPart(MessageCluster cluster)
{
    private const int Release = 3;

    // The customers use the other two.
    private const int Victim = 2;

    private const long DriverBytes = 200_000_000;

    private static readonly TimeSpan PurchaseInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private int _purchases;

    /// <returns>The violations.</returns>
    public async Task<string[]> RunAsync(int count, bool kills)
    {
        await cluster.StartAsync(Release, MessageCluster.All);

        // A collection in this process would count as the service's delay.
        GC.TryStartNoGCRegion(DriverBytes);

        // A cold service spends its cores on .NET's compiler.
        await BuyDuringAsync(RefundAsync("warm-up", count, kills: false));
        var usual = await BuyDuringAsync(Task.Delay(TimeSpan.FromSeconds(count / 100.0)));
        var refunding = RefundAsync("refunds", count, kills);
        var meanwhile = await BuyDuringAsync(refunding);
        MessageCluster.Say($"p99 of purchases: {usual:0.0} ms before, {meanwhile:0.0} ms meanwhile");

        // A kill delays purchases by itself.
        var violations = await refunding;
        return kills || meanwhile <= 1.5 * usual ? violations : [.. violations, "purchases were slowed"];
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

    // Returns the 99th percentile in milliseconds. No purchase waits for an earlier one.
    private async Task<double> BuyDuringAsync(Task work)
    {
        var purchases = new List<Task<double>>();
        using var timer = new PeriodicTimer(PurchaseInterval);
        do purchases.Add(BuyAsync(++_purchases));
        while (await timer.WaitForNextTickAsync() && !work.IsCompleted);

        await work;
        var sorted = (await Task.WhenAll(purchases)).Index().OrderBy(one => one.Item).ToList();
        var slowest = sorted[((sorted.Count - 1) * 99 / 100)..];
        MessageCluster.Say("the slowest purchases: " + string.Join(", ", slowest.OrderBy(one => one.Index)
            .Select(one => $"{one.Item:0} ms at {(one.Index * PurchaseInterval).TotalSeconds:0.0} s")));
        return slowest[0].Item;
    }

    private async Task<double> BuyAsync(int number)
    {
        var began = DeployClock.Now;
        await cluster.PostAsync($"purchases/{number}", copy: number % Victim);
        return (DeployClock.Now - began).TotalMilliseconds;
    }
}
