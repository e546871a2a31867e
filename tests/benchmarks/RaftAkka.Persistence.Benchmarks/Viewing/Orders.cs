using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views;
using Shop;

namespace RaftAkka.Persistence.Benchmarks.Viewing;

/// <summary>Writes the rows of the manual's handler, but takes one event at a time.</summary>
internal sealed class SingleOrderRows : IViewHandler<OrderList>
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

/// <summary>The manual's table with one more index.</summary>
internal sealed class OrdersByAmount(DbContextOptions<OrdersByAmount> options) : DbContext(options)
{
    public DbSet<OrderRow> Orders => Set<OrderRow>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<OrderRow>().HasIndex(order => order.Amount);
}

/// <summary>Fills the manual's table from one <see cref="Populated"/>.</summary>
internal sealed class ManyOrderRows : IViewHandler<DbContext>
{
    public Task HandleAsync(EventEnvelope envelope, DbContext rows, CancellationToken cancellationToken) =>
        rows.Database.ExecuteSqlAsync(
            $"""
            WITH RECURSIVE n(i) AS
                (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {((Populated)envelope.Event).Rows})
            INSERT INTO Orders (Id, Number, Amount, Status)
            SELECT 'order-' || i, i, i * 7919 % 10007, iif(i % 10, 'paid', 'open') FROM n
            """,
            cancellationToken);
}
