namespace RaftAkka.Campaigns.Deploys;

/// <summary>The body of a request of the load. A release ignores the members that it lacks.</summary>
/// <param name="Wallet">The wallet's id.</param>
/// <param name="Request">A number that no other request has.</param>
/// <param name="Cents">The amount.</param>
/// <param name="Currency">Releases 2 and later store it.</param>
/// <param name="Channel">Releases 3 and later store it.</param>
internal sealed record SentDeposit(string Wallet, long Request, long Cents, string Currency, string Channel)
{
    public const string NoChannel = "Unknown";
}

/// <summary>Compares each event, as the running release reads it, with the request that it stores.</summary>
internal static class MeaningJudge
{
    /// <param name="sent">All requests by their numbers, also the failed ones.</param>
    /// <param name="stored">The events of all wallets.</param>
    /// <param name="release">The release that has read them.</param>
    public static IEnumerable<string> Violations(
        IReadOnlyDictionary<long, SentDeposit> sent, IEnumerable<StoredDeposit> stored, int release)
    {
        foreach (var found in stored)
        {
            if (!sent.TryGetValue(found.Request, out var request))
                yield return $"Release {release} reads {found}, which nobody has sent.";
            else if (found != Expected(request, found.Currency, release))
                yield return $"Release {release} reads {found} for {request}.";
        }
    }

    // A request without a channel may have passed a copy of release 1, which drops the currency.
    private static StoredDeposit Expected(SentDeposit request, string? foundCurrency, int release) => new(
        request.Request,
        request.Cents,
        Currency: request.Channel == SentDeposit.NoChannel ? foundCurrency : request.Currency,
        Channel: release >= 3 ? request.Channel : null,
        Installments: release >= 4 ? 1 : null);
}
