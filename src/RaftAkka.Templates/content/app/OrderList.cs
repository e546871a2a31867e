using System.Text.Json.Serialization;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views;

namespace Shop;

[Index(nameof(Offset)), Index(nameof(Status), nameof(Offset)), Index(nameof(Customer))]
public sealed class OrderRow
{
    public required string Id { get; init; }
    public int Amount { get; init; }
    public OrderStatus Status { get; set; } = OrderStatus.Open;
    public string? Customer { get; init; }
    public string[]? Items { get; init; }
    public string? Note { get; init; }

    /// <summary>Where the order begins in the journal. Newer orders have greater offsets.</summary>
    [JsonIgnore]
    public long Offset { get; init; }
}

/// <summary>A view: each instance builds these tables from the events, in a SQLite file of its own.</summary>
public sealed class OrderList(DbContextOptions<OrderList> options) : DbContext(options)
{
    public const int PageSize = 10;

    public DbSet<OrderRow> Orders => Set<OrderRow>();

    /// <summary>The first page is 0. A query sees every acknowledged write of every instance.</summary>
    public async Task<(OrderRow[] Rows, bool HasOlder)> NewestAsync(OrderStatus? status, int page)
    {
        var rows = await Orders
            .Where(order => status == null || order.Status == status)
            .OrderByDescending(order => order.Offset)
            .Skip(page * PageSize).Take(PageSize + 1).ToListAsync();
        return ([.. rows.Take(PageSize)], rows.Count > PageSize);
    }

    public Task<List<string>> IdsOfCustomerAsync(string customer) =>
        Orders.Where(order => order.Customer == customer).Select(order => order.Id).ToListAsync();
}

/// <summary>Every instance runs this for every event, so it must do nothing but change rows.</summary>
public sealed class OrderListHandler : IBatchViewHandler<OrderList>, IErasingViewHandler<OrderList>
{
    /// <summary>One query for the rows of many events makes a build several times as fast.</summary>
    public async Task HandleBatchAsync(
        IReadOnlyList<EventEnvelope> envelopes, OrderList list, CancellationToken token)
    {
        var ids = envelopes.Select(envelope => IdOf(envelope.PersistenceId)).ToList();
        var orders = await list.Orders.Where(order => EF.Parameter(ids).Contains(order.Id))
            .ToDictionaryAsync(order => order.Id, token);
        foreach (var envelope in envelopes) Apply(envelope, orders, list);
    }

    /// <summary>Without this method, each erase of an order would build the whole list again.</summary>
    public Task EraseAsync(string persistenceId, OrderList list, CancellationToken token)
    {
        var id = IdOf(persistenceId);
        return list.Orders.Where(order => order.Id == id).ExecuteDeleteAsync(token);
    }

    private static void Apply(EventEnvelope envelope, Dictionary<string, OrderRow> orders, OrderList list)
    {
        var id = IdOf(envelope.PersistenceId);
        switch (envelope.Event)
        {
            case Placed placed:
                // A later event of the same batch finds the new row here.
                orders[id] = new OrderRow
                {
                    Id = id,
                    Amount = placed.Amount,
                    Customer = placed.Details?.Customer,
                    Items = placed.Details?.Items.ToArray(),
                    Note = placed.Details?.Note,
                    Offset = ((Sequence)envelope.Offset).Value,
                };
                list.Add(orders[id]);
                break;
            case Paid:
                orders[id].Status = OrderStatus.Paid;
                break;
            case Expired:
                orders[id].Status = OrderStatus.Expired;
                break;
        }
    }

    private static string IdOf(string persistenceId) => persistenceId[Order.IdPrefix.Length..];
}
