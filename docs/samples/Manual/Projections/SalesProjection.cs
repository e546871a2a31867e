using Akka.Hosting;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;

namespace Manual;

/// <summary>The projection in docs/building/projections.md.</summary>
public static class SalesProjection
{
    public static void AddTo(AkkaConfigurationBuilder akka)
    {
        akka.WithProjection<Sales>("sales");
    }
}

public sealed record OrderPaid(string Product, decimal Price);

public sealed record InvoiceDue(decimal Amount);

public sealed class Sales : IProjectionHandler
{
    public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is OrderPaid paid)
        {
            context.Add(paid.Product, paid.Price);
            context.Emit($"invoice-{envelope.PersistenceId}", new InvoiceDue(paid.Price));
        }

        return Task.CompletedTask;
    }
}
