using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views;

namespace RaftAkka.JournalTesting;

internal sealed record Booked(int Amount);

internal sealed class Sum
{
    public required string Id { get; init; }

    public long Total { get; set; }
}

internal class SumBook(DbContextOptions options) : DbContext(options)
{
    public DbSet<Sum> Sums => Set<Sum>();

    /// <summary>Such as <c>a=3 b=1</c>.</summary>
    public async Task<string> ShowAsync() =>
        string.Join(' ',
            await Sums.OrderBy(sum => sum.Id).Select(sum => sum.Id + "=" + sum.Total).ToArrayAsync());
}

/// <summary>The next release's model, with another column.</summary>
internal sealed class WiderLedger(DbContextOptions<WiderLedger> options) : SumBook(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Sum>().Property<string?>("Note");
}

internal sealed class IndexedLedger(DbContextOptions<IndexedLedger> options) : SumBook(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Sum>().HasIndex(sum => sum.Total);
}

/// <summary>What a test sees of the handlers of one actor system, and does to them.</summary>
internal sealed class Bookkeeping
{
    private static readonly ConditionalWeakTable<ActorSystem, Bookkeeping> All = [];

    public int Handlers { get; set; }

    public List<object> Seen { get; } = [];

    /// <summary>Runs after the handler has changed the row.</summary>
    public Func<int, SumBook, Task> After { get; set; } = (_, _) => Task.CompletedTask;

    public static Bookkeeping Of(ActorSystem system) => All.GetOrCreateValue(system);
}

/// <summary>Adds up each id. It finds the row with a query, so it needs earlier events to be saved.</summary>
internal class Bookkeeper : IViewHandler<SumBook>
{
    private readonly Bookkeeping _test;

    public Bookkeeper(ActorSystem system)
    {
        _test = Bookkeeping.Of(system);
        _test.Handlers++;
    }

    public async Task HandleAsync(EventEnvelope envelope, SumBook rows, CancellationToken cancellationToken)
    {
        _test.Seen.Add(envelope.Event);
        if (envelope.Event is not Booked booked) return;

        var id = envelope.PersistenceId;
        var sum = await rows.Sums.SingleOrDefaultAsync(one => one.Id == id, cancellationToken)
            ?? rows.Add(new Sum { Id = id }).Entity;
        sum.Total += booked.Amount;
        await _test.After(booked.Amount, rows);
    }
}

internal sealed class ErasingBookkeeper(ActorSystem system) : Bookkeeper(system), IErasingViewHandler<SumBook>
{
    public Task EraseAsync(string persistenceId, SumBook rows, CancellationToken cancellationToken) =>
        rows.Sums.Where(sum => sum.Id == persistenceId).ExecuteDeleteAsync(cancellationToken);
}
