using System.Collections.Concurrent;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>An event of a wallet. A member is null if the release that has read it lacks that.</summary>
/// <param name="Request">The number of its request.</param>
/// <param name="Cents">The amount.</param>
/// <param name="Currency">From release 2 on. Also null if release 1 has written the event.</param>
/// <param name="Channel">From release 3 on.</param>
/// <param name="Installments">From release 4 on.</param>
internal sealed record StoredDeposit(
    long Request, long Cents, string? Currency, string? Channel, int? Installments);

/// <summary>The campaign's own questions, which are repeated, and are no part of the load.</summary>
internal sealed class WalletReader(ReadinessBalancer balancer)
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The events of each wallet, from the journal and not from an entity's memory.</summary>
    public async Task<Dictionary<string, StoredDeposit[]>> ReadEventsAsync()
    {
        var events = new Dictionary<string, StoredDeposit[]>();
        foreach (var wallet in DepositLoad.Wallets)
            events[wallet] = await ReadAsync<StoredDeposit[]>($"/wallets/{wallet}/events");
        return events;
    }

    /// <summary>The wallets whose entities run in that process.</summary>
    public async Task<List<string>> WalletsOfAsync(CopyProcess process)
    {
        var wallets = new List<string>();
        foreach (var wallet in DepositLoad.Wallets)
            if (await ReadAsync<int?>($"/wallets/{wallet}/process") == process.Child.Id) wallets.Add(wallet);
        return wallets;
    }

    /// <summary>Asks the wallets again and again, and returns when the last of them first answered.</summary>
    public async Task<TimeSpan> ProbeAsync(IReadOnlyCollection<string> wallets, TimeSpan limit)
    {
        var answers = new ConcurrentDictionary<string, TimeSpan>();
        var end = DeployClock.Now + limit;
        using var timer = new PeriodicTimer(ProbeInterval);
        while (answers.Count < wallets.Count)
        {
            var silent = wallets.Except(answers.Keys).ToList();
            if (DeployClock.Now > end)
                throw new TimeoutException($"The wallets {string.Join(", ", silent)} do not answer.");

            // A question to a dead copy is lost, so the next one does not wait for it.
            silent.ForEach(wallet => _ = AskAsync(wallet));
            await timer.WaitForNextTickAsync();
        }

        return answers.Values.Max();

        async Task AskAsync(string wallet)
        {
            if (await TryReadAsync<int?>($"/wallets/{wallet}/process") is not null)
                answers.TryAdd(wallet, DeployClock.Now);
        }
    }

    /// <summary>Waits until a copy is degraded, and names a part as the reason.</summary>
    public Task AwaitDegradedAsync(int copy, string part) => Testing.Within.Eventually(
        $"copy {copy} names {part}", () => TryReadTextAsync(copy, "/health"),
        text => text?.StartsWith("Degraded", StringComparison.Ordinal) == true
            && text.Contains($"'{part}'", StringComparison.Ordinal));

    /// <summary>Waits until the parts that its release has added work through a copy.</summary>
    public Task AwaitAdditionsAsync(int copy) => Testing.Within.Eventually(
        $"the new parts answer through copy {copy}", () => TryReadTextAsync(copy, "/additions"),
        text => text is not null);

    private static bool IsNoAnswer(Exception e) =>
        e is HttpRequestException or IOException or OperationCanceledException;

    private async Task<string?> TryReadTextAsync(int copy, string path)
    {
        try
        {
            return await balancer.Http.GetStringAsync(balancer.UrlOf(copy, path));
        }
        catch (Exception e) when (IsNoAnswer(e))
        {
            return null;
        }
    }

    private async Task<T> ReadAsync<T>(string path) => (await Testing.Within.Eventually(
        $"{path} answers", () => TryReadAsync<T>(path), answer => answer is not null))!;

    private async Task<T?> TryReadAsync<T>(string path)
    {
        if (balancer.Choose() is not { } copy) return default;

        try
        {
            return await balancer.Http.GetFromJsonAsync<T>(balancer.UrlOf(copy, path));
        }
        catch (Exception e) when (IsNoAnswer(e))
        {
            return default;
        }
    }
}
