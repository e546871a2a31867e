using System.Collections.Concurrent;
using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Persistence.Benchmarks.Serving;

/// <summary>Loads of deposits, which go to the wallets in turn. Each returns its latencies in ms.</summary>
internal sealed class MeasuredDeposits(WalletService service)
{
    // No multiple of the number of copies, so each wallet gets its requests through all of them.
    private const int Wallets = 1000;

    private readonly ConcurrentQueue<AcknowledgedDeposit> _acknowledged = new();
    private long _requests;

    /// <summary>A closed loop: each caller sends its next request after the answer to its last.</summary>
    public async Task<double[]> SaturateAsync(int callers, TimeSpan duration)
    {
        var (latencies, end) = (new ConcurrentQueue<double>(), DeployClock.Now + duration);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (DeployClock.Now < end) latencies.Enqueue(await SendAsync());
        }));
        return [.. latencies];
    }

    /// <summary>An open loop: no request waits for the answer to another.</summary>
    public async Task<double[]> PaceAsync(int perSecond, TimeSpan duration)
    {
        var (sent, began) = (new List<Task<double>>(), DeployClock.Now);
        while (sent.Count < perSecond * duration.TotalSeconds)
        {
            sent.Add(SendAsync());
            var wait = began + TimeSpan.FromSeconds((double)sent.Count / perSecond) - DeployClock.Now;
            if (wait > TimeSpan.Zero) await Task.Delay(wait);
        }

        return await Task.WhenAll(sent);
    }

    public async Task<double> SendAsync()
    {
        var (request, began) = (Interlocked.Increment(ref _requests), DeployClock.Now);
        _acknowledged.Enqueue(await service.DepositAsync($"w{request % Wallets}", request));
        return (DeployClock.Now - began).TotalMilliseconds;
    }

    /// <summary>Throws unless the journal has each acknowledged deposit once, at its position.</summary>
    public async Task ReadBackAsync()
    {
        var stored = new ConcurrentDictionary<string, long[]>();
        await Parallel.ForEachAsync(
            _acknowledged.Select(deposit => deposit.Wallet).Distinct(),
            async (wallet, _) => stored[wallet] = await service.ReadAsync(wallet));
        if (DepositJudge.Violations(_acknowledged, stored).FirstOrDefault() is { } violation)
            throw new InvalidOperationException(violation);

        Console.Error.WriteLine($"All {_acknowledged.Count:N0} acknowledged deposits are stored.");
    }
}
