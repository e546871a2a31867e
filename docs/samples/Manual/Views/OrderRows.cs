using Akka.Persistence.Query;
using RaftAkka.Views;

namespace Shop.SingleEvents;

/// <summary>The first handler in docs/building/views.md.</summary>
public sealed class OrderRows : IViewHandler<OrderList>
{
    public async Task HandleAsync(EventEnvelope envelope, OrderList rows, CancellationToken cancellationToken)
    {
        var (id, offset) = (envelope.PersistenceId, ((Sequence)envelope.Offset).Value);
        if (envelope.Event is Placed placed)
            rows.Add(new OrderRow { Id = id, Number = offset, Amount = placed.Amount });
        else if (await rows.Orders.FindAsync([id], cancellationToken) is { } order)
            order.Status = envelope.Event is Paid ? "paid" : "expired";
    }
}
