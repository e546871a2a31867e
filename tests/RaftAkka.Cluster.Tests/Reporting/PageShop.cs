using System.Collections.Concurrent;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Reporting;

public sealed record PlaceOrder(string Customer, int Amount, string Note = "") : ICommand;

public sealed record OrderPlaced(string Customer, int Amount, string Note);

public sealed record OrderSummary(string Customer, int Amount, IReadOnlyList<string> Notes);

public sealed record Receipt(string Order, int Amount);

public sealed record ReceiptSent(string Order, int Amount);

public sealed record Stall : ICommand;

public sealed record CustomerSummary(int Receipts);

/// <summary>What goes wrong in all instances of one test.</summary>
public sealed class ShopFaults
{
    /// <summary>By an order's id, the message of the exception that its receipt causes.</summary>
    public ConcurrentDictionary<string, string> OfMail { get; } = new();

    /// <summary>The same for the projection, by the order's persistence id.</summary>
    public ConcurrentDictionary<string, string> OfSales { get; } = new();

    /// <summary>Runs in each <c>Apply</c> of a customer.</summary>
    public Action? OnApply { get; set; }

    public TaskCompletionSource Stalled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A stalled handler waits for it.</summary>
    public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task AddSaleAsync(EventEnvelope envelope, ProjectionContext context) =>
        OfSales.TryGetValue(envelope.PersistenceId, out var fault)
            ? throw new InvalidOperationException(fault)
            : Task.CompletedTask;
}

public sealed class ShopOrder : Aggregate<OrderSummary>
{
    public ShopOrder() : base(new OrderSummary("", 0, []))
    {
        Handle<PlaceOrder>((_, place, context) =>
            Store(new OrderPlaced(place.Customer, place.Amount, place.Note))
                .ScheduleReminder("deadline", "expire", TimeSpan.FromHours(2))
                .Send<ShopCustomer>(place.Customer, new Receipt(context.Id, place.Amount)));
        HandleMessage<string>((_, _) => Store());
    }

    protected override OrderSummary Apply(OrderSummary state, object stored) => stored is OrderPlaced placed
        ? new(placed.Customer, state.Amount + placed.Amount, [.. state.Notes, placed.Note])
        : state;
}

public sealed class ShopCustomer : Aggregate<CustomerSummary>
{
    private readonly ShopFaults _faults;

    public ShopCustomer(ShopFaults faults) : base(new CustomerSummary(0))
    {
        _faults = faults;
        HandleMessage<Receipt>((_, receipt) => faults.OfMail.TryGetValue(receipt.Order, out var fault)
            ? throw new IOException(fault)
            : Store(new ReceiptSent(receipt.Order, receipt.Amount)));
        HandleAsync<Stall>(async (_, _, _) =>
        {
            faults.Stalled.TrySetResult();
            await faults.Release.Task;
            return Store();
        });
    }

    protected override CustomerSummary Apply(CustomerSummary state, object stored)
    {
        _faults.OnApply?.Invoke();
        return new(state.Receipts + 1);
    }
}

public sealed class OrderBook(DbContextOptions<OrderBook> options) : DbContext(options)
{
    public DbSet<BookedOrder> Orders => Set<BookedOrder>();
}

public sealed class BookedOrder
{
    public required string Id { get; init; }
}

public sealed class OrderBookHandler : IViewHandler<OrderBook>
{
    public Task HandleAsync(EventEnvelope envelope, OrderBook view, CancellationToken cancellationToken)
    {
        if (envelope.SequenceNr == 1) view.Add(new BookedOrder { Id = envelope.PersistenceId });
        return Task.CompletedTask;
    }
}
