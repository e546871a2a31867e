using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence;
using static Shop.HttpErrors;

namespace Shop;

/// <summary>The HTTP routes. Any instance takes any request, and a repetition changes nothing.</summary>
public static class OrderApi
{
    // After a crash, another instance takes an entity over in about 12 s.
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    public static void MapOrders(this WebApplication app, TimeSpan payWithin)
    {
        app.MapGet("/orders", ListAsync);

        // The caller chooses the id, so a repeated request places no second order. The body is optional.
        var order = app.MapGroup("/orders/{id}").AddEndpointFilter(RequireIdAsync);
        order.MapPut("", (
                string id, int amount, OrderDetails? details, IRequiredActor<Order> orders,
                HttpRequest http) => PlaceAsync(orders, new Place(id, amount, payWithin, details), http))
            .Accepts<OrderDetails>(isOptional: true, "*/*");
        order.MapPost("/pay", PayAsync);
        order.MapGet("", (string id, IRequiredActor<Order> orders) => AskAsync(orders, new GetState(id)));
        order.MapGet("/status", (string id, IRequiredActor<Order> orders) =>
            AskAsync<OrderStatus>(orders.ActorRef, new GetStatus(id)));
        order.MapDelete("", (string id, ActorSystem system) => EraseAsync(system, [Order.IdPrefix + id]));

        var customer = app.MapGroup("/customers/{id}").AddEndpointFilter(RequireIdAsync);
        customer.MapGet("", (string id, IRequiredActor<Customer> customers) =>
            AskAsync<CustomerState>(customers.ActorRef, new GetCustomer(id)));
        customer.MapDelete("", EraseCustomerAsync);
    }

    private static async Task<OrderState> PlaceAsync(
        IRequiredActor<Order> orders, Place place, HttpRequest http)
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

        return await AskAsync(orders, place, KeyOf(http));
    }

    private static async Task<OrderState> PayAsync(string id, IRequiredActor<Order> orders, HttpRequest http)
    {
        var state = await AskAsync(orders, new Pay(id), KeyOf(http));
        Require(state.Status != OrderStatus.Open, "Another request has used that Idempotency-Key.", 422);
        Require(state.Status == OrderStatus.Paid, "That order has expired.", 409);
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

    // The orders go first, so that a repeated request finds those that are left.
    private static async Task<IResult> EraseCustomerAsync(string id, OrderList list, ActorSystem system)
    {
        var orders = await list.IdsOfCustomerAsync(id);
        return await EraseAsync(
            system, [.. orders.Select(order => Order.IdPrefix + order), Customer.IdPrefix + id]);
    }

    // An erase removes an entity's events, snapshots, reminders and rows, and empties it if it runs.
    // Their bytes leave the disks with 'raftakka-journal purge'.
    private static async Task<IResult> EraseAsync(ActorSystem system, string[] persistenceIds)
    {
        foreach (var id in persistenceIds) await RaftPersistence.Get(system).EraseAsync(id);
        return Results.NoContent();
    }

    // With an id, RaftAkka repeats a command that meets a crash, and stores its events once.
    private static Task<T> AskAsync<T>(IActorRef region, object command, EntityCommandId? key = null) =>
        region.AskEntityAsync<T>(command, key ?? EntityCommandId.New(), AskTimeout);

    // A client that sends its own key can also repeat a request that has died with this instance.
    private static EntityCommandId? KeyOf(HttpRequest http)
    {
        if (!http.Headers.TryGetValue("Idempotency-Key", out var key)) return null;

        try
        {
            return new EntityCommandId($"{key}");
        }
        catch (ArgumentException)
        {
            throw new BadHttpRequestException("The Idempotency-Key must have 1 to 128 bytes.");
        }
    }

    private static async Task<OrderState> AskAsync(
        IRequiredActor<Order> orders, OrderCommand command, EntityCommandId? key = null)
    {
        var state = await AskAsync<OrderState>(orders.ActorRef, command, key);
        Require(state.Status != OrderStatus.Unknown, "There is no such order.", 404);
        return state;
    }

    private static ValueTask<object?> RequireIdAsync(
        EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        RequireId($"{call.HttpContext.GetRouteValue("id")}", "An id");
        return next(call);
    }

    // An id must fit into one segment of a path.
    private static void RequireId(string id, string what) => Require(
        id is { Length: >= 1 and <= 40 } and not ("." or "..") && !id.Any(one => one is '/' or '\0'),
        $"{what} must have 1 to 40 characters without a slash, and cannot be one or two dots.");
}
