using RaftAkka.Cluster.Aggregates;
using static Shop.HttpErrors;

namespace Shop;

/// <summary>The HTTP routes. Any instance takes any request, and a repetition changes nothing.</summary>
public static class OrderApi
{
    public static void MapOrders(this WebApplication app, TimeSpan payWithin, string instance)
    {
        app.MapGet("/orders", ListAsync);

        // The caller chooses the id, so a repeated request places no second order. The body is optional.
        var order = app.MapGroup("/orders/{id}").AddEndpointFilter(RequireIdAsync);
        order.MapPut("", (
                string id, int amount, OrderDetails? details, IAggregateClient<Order> orders,
                HttpRequest http) => PlaceAsync(id, new Place(amount, payWithin, details), orders, http))
            .Accepts<OrderDetails>(isOptional: true, "*/*");
        order.MapPost("/pay", (string id, IAggregateClient<Order> orders, HttpRequest http) =>
            ExecuteAsync(id, new Pay(), orders, http));
        order.MapGet("", GetAsync);
        order.MapGet("/status", async (string id, IAggregateClient<Order> orders) =>
            (await orders.QueryAsync(id, new GetState())).Status);
        order.MapGet("/history", async (string id, IAggregateClient<Order> orders) => new
        {
            Instance = instance,   // It may be an address in your network. Remove it for public callers.
            Events = await orders.ReadEventsAsync(id)
                .Select(one => new { one.Version, one.Timestamp, one.Event.GetType().Name, one.Event })
                .ToListAsync(),
        });
        order.MapDelete("", EraseOrderAsync);

        var customer = app.MapGroup("/customers/{id}").AddEndpointFilter(RequireIdAsync);
        customer.MapGet("", (string id, IAggregateClient<Customer> customers) =>
            customers.QueryAsync(id, new GetCustomer()));
        customer.MapDelete("", EraseCustomerAsync);
    }

    private static async Task<OrderState> PlaceAsync(
        string id, Place place, IAggregateClient<Order> orders, HttpRequest http)
    {
        Require(place.Amount >= 1, "The amount must be at least 1.");
        if (place.Details is { } details)
        {
            RequireId(details.Customer, "The customer's name");
            Require(details.Note.Length <= 500, "The note can have at most 500 characters.");
            Require(
                details.Items.Count <= 20 && details.Items.All(item => item is { Length: >= 1 and <= 100 }),
                "An order can have at most 20 items, each of 1 to 100 characters.");
        }

        return await ExecuteAsync(id, place, orders, http);
    }

    // A retry with the same key gets the first answer or refusal. An answer is kept for a day.
    private static async Task<OrderState> ExecuteAsync(
        string id, ICommand<OrderState> command, IAggregateClient<Order> orders, HttpRequest http)
    {
        try
        {
            return await orders.ExecuteAsync(id, command, http.Headers["Idempotency-Key"]);
        }
        catch (AggregateCallException e) when (e.Failure == AggregateFailure.DoneWithoutAnswer)
        {
            // The answer is gone. A key from before this aggregate may belong to another command.
            var state = await GetAsync(id, orders);
            Require(command is not Pay || state.Status == OrderStatus.Paid, "That key is already used.", 422);
            return state;
        }
    }

    private static async Task<OrderState> GetAsync(string id, IAggregateClient<Order> orders)
    {
        var state = await orders.QueryAsync(id, new GetState());
        Require(state.Status != OrderStatus.Unknown, "There is no such order.", 404);
        return state;
    }

    private static async Task<IEnumerable<OrderRow>> ListAsync(
        OrderList list, HttpResponse response, string? status, ushort page = 0)
    {
        // TryParse also takes any number, and a list of names.
        var isKnown = Enum.TryParse<OrderStatus>(status, ignoreCase: true, out var wanted)
            && Enum.IsDefined(wanted) && !status.Contains(',');
        Require(isKnown || string.IsNullOrEmpty(status), "The status must be Open, Paid or Expired.");

        var (rows, hasOlder) = await list.NewestAsync(isKnown ? wanted : null, page);
        var filter = isKnown ? $"&status={wanted}" : "";
        if (hasOlder) response.Headers.Link = $"<?page={page + 1}{filter}>; rel=next";
        return rows;
    }

    // An erase removes all of an order, also its row. The bytes leave the disks within a week.
    private static async Task<IResult> EraseOrderAsync(string id, IAggregateClient<Order> orders)
    {
        await orders.EraseAsync(id);
        return Results.NoContent();
    }

    // The orders go first, so that a repeated request finds those that are left.
    private static async Task<IResult> EraseCustomerAsync(
        string id, OrderList list, IAggregateClient<Order> orders, IAggregateClient<Customer> customers)
    {
        foreach (var order in await list.IdsOfCustomerAsync(id)) await orders.EraseAsync(order);
        await customers.EraseAsync(id);
        return Results.NoContent();
    }

    private static ValueTask<object?> RequireIdAsync(
        EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        RequireId($"{call.HttpContext.GetRouteValue("id")}", "An id");
        return next(call);
    }

    // An id must fit into one segment of a path.
    private static void RequireId(string id, string what) => Require(
        !string.IsNullOrWhiteSpace(id) && id is { Length: <= 40 } and not ("." or "..")
            && !id.Any(one => one is '/' or '\0'),
        $"{what} must have 1 to 40 characters without a slash, and cannot be blank, or one or two dots.");
}
