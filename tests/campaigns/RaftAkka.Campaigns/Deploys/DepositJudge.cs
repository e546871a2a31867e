namespace RaftAkka.Campaigns.Deploys;

/// <summary>A deposit that the service has acknowledged.</summary>
/// <param name="Wallet">The wallet's id.</param>
/// <param name="Request">A number that no other request has.</param>
/// <param name="Number">The position in the wallet that the answer has named, from 1.</param>
internal sealed record AcknowledgedDeposit(string Wallet, long Request, int Number);

/// <summary>Compares the answers with the journal. A failed request may be stored, but only once.</summary>
internal static class DepositJudge
{
    /// <param name="acknowledged">The answers that had arrived before the journal was read.</param>
    /// <param name="stored">The requests of each wallet's events, in their order.</param>
    public static IEnumerable<string> Violations(
        IEnumerable<AcknowledgedDeposit> acknowledged, IReadOnlyDictionary<string, long[]> stored)
    {
        var doubled = stored.Values.SelectMany(requests => requests).CountBy(request => request)
            .Where(count => count.Value > 1);
        foreach (var (request, times) in doubled) yield return $"Request {request} is stored {times} times.";

        foreach (var (wallet, request, number) in acknowledged)
        {
            var position = Array.IndexOf(stored.GetValueOrDefault(wallet, []), request) + 1;
            if (position == 0)
                yield return $"Request {request} was acknowledged, and wallet {wallet} has no event for it.";
            else if (position != number)
                yield return $"Request {request} was acknowledged as deposit {number} of wallet {wallet}, "
                    + $"and is stored as deposit {position}.";
        }
    }
}
