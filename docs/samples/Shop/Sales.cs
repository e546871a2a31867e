using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;

namespace Shop;

/// <summary>Adds up the payments. The total is stored with the offset, so each one counts once.</summary>
public sealed class Sales : IProjectionHandler
{
    public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is Paid paid) context.Add("revenue", paid.Amount);
        return Task.CompletedTask;
    }
}
