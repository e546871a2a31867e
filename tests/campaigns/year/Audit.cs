using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Projections;

namespace Shop;

/// <summary>The template has no projection, so every release of the year gets this one.</summary>
public sealed class Sales : IProjectionHandler
{
    public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is Placed) context.Add("placed", 1);
        if (envelope.Event is Paid paid) context.Add("paid", paid.Amount);
        return Task.CompletedTask;
    }
}

/// <summary>The routes with which the year reads the whole view, and the totals of all events.</summary>
public static class Audit
{
    public static void MapAudit(this WebApplication app)
    {
        app.MapGet("/audit/orders", (OrderList list) => list.Orders.ToListAsync());
        app.MapGet("/audit/sales", async (ActorSystem system) =>
        {
            var projections = RaftProjections.Get(system);
            await projections.WaitForEndAsync("sales");
            return new
            {
                Placed = await projections.GetTotalAsync("sales", "placed"),
                Paid = await projections.GetTotalAsync("sales", "paid"),
            };
        });
    }
}
