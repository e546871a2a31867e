using System.Collections.Immutable;
using RaftAkka.Client;
using RaftAkka.Typed;
using static System.FormattableString;

namespace RaftAkka.Compatibility;

internal enum Unit
{
    Piece,
    Kilogram,
}

internal abstract record Order;

internal sealed record Receive(string Article, decimal Amount, Unit Unit, string? Note) : Order;

internal sealed record Ship(string Article, decimal Amount, Guid Customer, int[] Boxes) : Order;

internal sealed record Inventory : IQuery<List<string>>;

internal sealed record Booking(long Index, DateTimeOffset Time, Order Order, bool WasDone);

internal sealed class Stock
{
    public Dictionary<string, decimal> Amounts { get; } = [];

    public HashSet<Guid> Customers { get; } = [];

    public ImmutableList<Booking> Bookings { get; set; } = [];

    public (string Article, Unit Unit)? LastReceived { get; set; }
}

/// <summary>An application's typed state machine. Fixtures hold these types, so they never change.</summary>
internal sealed class Warehouse()
    : StateMachine<Stock, Order, bool>(new Stock()), IQueryHandler<Inventory, List<string>>
{
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await TradeAsync(cluster.Client, "tea");
        await Scenario.SnapshotAsync(cluster);
        await TradeAsync(cluster.Client, "café <crème>");
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster) => new()
    {
        ["stock"] = await new StateMachineClient<Order, bool>(cluster.Client).QueryAsync(new Inventory()),
    };

    public override bool Apply(Order command, CommandContext context)
    {
        var isDone = true;
        if (command is Receive receive)
        {
            State.Amounts.TryAdd(receive.Article, 0);
            State.Amounts[receive.Article] += receive.Amount;
            State.LastReceived = (receive.Article, receive.Unit);
        }
        else if (command is Ship ship)
        {
            isDone = State.Amounts.GetValueOrDefault(ship.Article) >= ship.Amount;
            if (isDone) State.Amounts[ship.Article] -= ship.Amount;
            State.Customers.Add(ship.Customer);
        }

        State.Bookings = State.Bookings.Add(new Booking(context.Index.Value, context.Time, command, isDone));
        return isDone;
    }

    public List<string> Query(Inventory query) =>
    [
        .. State.Amounts.Select(one => Invariant($"{one.Key}: {one.Value}")).Order(StringComparer.Ordinal),
        .. State.Customers.Order().Select(customer => $"customer {customer}"),
        .. State.Bookings.Select(
            one => Invariant($"{one.Index} at {one.Time:O}: {Line(one.Order)}, {one.WasDone}")),
        $"last received: {State.LastReceived}",
    ];

    private static string Line(Order order) => order is Ship ship
        ? Invariant($"ship {ship.Amount} {ship.Article} to {ship.Customer} in {string.Join('+', ship.Boxes)}")
        : order.ToString();

    private static async Task TradeAsync(RaftClient client, string article)
    {
        var warehouse = new StateMachineClient<Order, bool>(client);
        await warehouse.ExecuteAsync(new Receive(article, 12.50m, Unit.Kilogram, Note: null));
        await warehouse.ExecuteAsync(new Receive($"{article} cups", 100, Unit.Piece, "fragile"));
        await warehouse.ExecuteAsync(new Ship(article, 0.25m, Guid.NewGuid(), [7, 3]));
        await warehouse.ExecuteAsync(new Ship(article, 1000, Guid.NewGuid(), []));
    }
}
