using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views;

namespace Shop;

[Index(nameof(Status), nameof(Number))]
public sealed class OrderRow
{
    public required string Id { get; init; }
    public long Number { get; init; }
    public int Amount { get; init; }
    public string Status { get; set; } = "open";
}

public sealed class OrderList(DbContextOptions<OrderList> options) : DbContext(options)
{
    public DbSet<OrderRow> Orders => Set<OrderRow>();

    public Task<List<OrderRow>> NewestAsync(string status, int page, int size) => Orders
        .Where(order => order.Status == status)
        .OrderByDescending(order => order.Number)
        .Skip(page * size).Take(size).ToListAsync();
}

public sealed class OrderRows : IBatchViewHandler<OrderList>, IErasingViewHandler<OrderList>
{
    public async Task HandleBatchAsync(
        IReadOnlyList<EventEnvelope> envelopes, OrderList rows, CancellationToken token)
    {
        var ids = envelopes.Select(envelope => envelope.PersistenceId).ToList();
        var orders = await rows.Orders.Where(order => EF.Parameter(ids).Contains(order.Id))
            .ToDictionaryAsync(order => order.Id, token);
        foreach (var envelope in envelopes)
        {
            var (id, offset) = (envelope.PersistenceId, ((Sequence)envelope.Offset).Value);
            if (envelope.Event is Placed placed)
                rows.Add(orders[id] = new OrderRow { Id = id, Number = offset, Amount = placed.Amount });
            else if (orders.TryGetValue(id, out var order))
                order.Status = envelope.Event is Paid ? "paid" : "expired";
        }
    }

    public Task EraseAsync(string id, OrderList rows, CancellationToken token) =>
        rows.Orders.Where(order => order.Id == id).ExecuteDeleteAsync(token);
}
