using System.ComponentModel.DataAnnotations;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Projections;

namespace Manual;

public sealed record Credited(long Cents);

/// <summary>The database of the recipe for SQL in docs/building/projections.md.</summary>
public sealed class Books(DbContextOptions<Books> options) : DbContext(options)
{
    public DbSet<Balance> Balances => Set<Balance>();
}

public sealed class Balance
{
    public required string Id { get; init; }
    public long Cents { get; set; }
    [ConcurrencyCheck] public long Offset { get; set; }
    [ConcurrencyCheck] public int Part { get; set; }
}

public sealed class Balances(Books books) : IProjectionHandler
{
    public async Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is not Credited credited) return;

        books.ChangeTracker.Clear();   // The handler gets many events.
        var row = await books.Balances.FindAsync([envelope.PersistenceId], context.CancellationToken)
            ?? books.Add(new Balance { Id = envelope.PersistenceId }).Entity;
        var offset = ((Sequence)envelope.Offset).Value;
        if (offset < row.Offset || (offset == row.Offset && context.Part <= row.Part)) return;

        row.Cents += credited.Cents;
        row.Offset = offset;
        row.Part = context.Part;
        await books.SaveChangesAsync(context.CancellationToken);
    }
}
