using System.Net;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;

namespace Wallets;

internal sealed record Buy : ICommand<int>;

/// <summary>Sends a refund to each of the purchases.</summary>
internal sealed record CancelShow(string[] Purchases, string Provider) : ICommand<int>;

internal sealed record RefundCard(string Provider);

internal sealed record PurchaseChanged(int Change);

internal sealed record PurchaseState(int Paid);

/// <summary>Its refunds call a provider over HTTP, which allows 100 a second.</summary>
internal sealed class Purchase : Aggregate<PurchaseState>
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    public Purchase() : base(new PurchaseState(Paid: 0))
    {
        Handle<Buy, int>((_, _) => Store(new PurchaseChanged(1)).ThenAnswer(after => after.Paid));
        Handle<CancelShow, int>((_, show) => show.Purchases
            .Aggregate(NoChanges, (all, id) => all.Send<Purchase>(id, new RefundCard(show.Provider)))
            .ThenAnswer(after => after.Paid));
        HandleMessageAsync<RefundCard>(async (_, refund, context) =>
        {
            var uri = new Uri($"{refund.Provider}{context.IdempotencyKey}");
            using var response = await Http.GetAsync(uri, context.CancellationToken);
#if !WITH_080
            if (response.Headers.RetryAfter?.Delta is { } wait) throw new RetryAfterException(wait);
#endif
            return response.StatusCode == HttpStatusCode.OK
                ? Store(new PurchaseChanged(-1))
                : throw new IOException($"The provider answers {response.StatusCode}.");
        });
    }

    public static void AddTo(IServiceCollection services) => services.AddAggregate<Purchase>(
        "purchase", options =>
        {
#if !WITH_080
            options.Limit<RefundCard>(concurrent: 32, perSecond: 100);
#endif
        });

    protected override PurchaseState Apply(PurchaseState state, object stored) =>
        new(state.Paid + ((PurchaseChanged)stored).Change);
}
