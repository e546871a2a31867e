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

public sealed class OrderRows : IErasingViewHandler<OrderList>
{
    public async Task HandleAsync(EventEnvelope envelope, OrderList rows, CancellationToken token)
    {
        var (id, offset) = (envelope.PersistenceId, ((Sequence)envelope.Offset).Value);
        if (envelope.Event is Placed placed)
            rows.Add(new OrderRow { Id = id, Number = offset, Amount = placed.Amount });
        else if (await rows.Orders.FindAsync([id], token) is { } order)
            order.Status = envelope.Event is Paid ? "paid" : "expired";
    }

    public Task EraseAsync(string id, OrderList rows, CancellationToken token) =>
        rows.Orders.Where(order => order.Id == id).ExecuteDeleteAsync(token);
}
