using System.Net;
using Akka.Actor;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Queries;

namespace Wallets;

public interface ICardProvider
{
    Task<HttpResponseMessage> RefundAsync(int amount, string idempotencyKey, CancellationToken token);
}

public sealed record RefundCard(int Amount);

public sealed record Refunded(int Amount);

public sealed record Repaid(int Total);

public sealed class Purchase : Aggregate<Repaid>
{
    public Purchase(ICardProvider provider) : base(new Repaid(Total: 0))
    {
        HandleMessageAsync<RefundCard>(async (_, refund, context) =>
        {
            var key = context.IdempotencyKey;
            using var response = await provider.RefundAsync(refund.Amount, key, context.CancellationToken);
            if (response.StatusCode == HttpStatusCode.TooManyRequests)
                throw new RetryAfterException(response.Headers.RetryAfter?.Delta ?? TimeSpan.FromSeconds(5));

            response.EnsureSuccessStatusCode();
            return Store(new Refunded(refund.Amount));
        });
    }

    protected override Repaid Apply(Repaid state, object stored) =>
        new(state.Total + ((Refunded)stored).Amount);
}

public static class PurchaseUse
{
    public static void Add(HostApplicationBuilder builder)
    {
        builder.Services.AddAggregate<Purchase>("purchase", options =>
            options.Limit<RefundCard>(concurrent: 8, perSecond: 25));
    }

    public static async Task RetryParkedRefundsAsync(ActorSystem system)
    {
        var messages = RaftPersistence.Get(system).GetMessages();
        var parked = new MessageFilter { Class = "purchase", State = MessageState.Parked };
        await foreach (var message in messages.ListAsync(parked))
            if (message.Type.EndsWith(nameof(RefundCard), StringComparison.Ordinal))
                await messages.RetryAsync(message.Recipient, message.Key);
    }
}
