using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Views;

namespace Shop;

/// <summary>The HTTP routes. Any copy takes any request. After status 503, send the request again.</summary>
public static class OrderApi
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(10);

    public static void MapOrders(this WebApplication app, TimeSpan payWithin)
    {
        app.MapGet("/orders", ListAsync);

        // The caller chooses the id, so a repeated request places no second order.
        var order = app.MapGroup("/orders/{id:maxlength(40)}");
        order.MapPut("", (string id, int amount, IRequiredActor<Order> orders) =>
            PlaceAsync(orders, new Place(id, amount, payWithin)));
        order.MapPost("/pay", PayAsync);
        order.MapGet("", (string id, IRequiredActor<Order> orders) =>
            AskAsync(orders, new GetState(id), Results.Ok));
    }

    private static async Task<IResult> PlaceAsync(IRequiredActor<Order> orders, Place place)
    {
        if (place.Amount < 1) return Results.Problem("The amount must be at least 1.", statusCode: 400);

        return await AskAsync(orders, place, state => state.Amount == place.Amount
            ? Results.Ok(state)
            : Results.Problem($"That order exists, with the amount {state.Amount}.", statusCode: 409));
    }

    private static Task<IResult> PayAsync(string id, IRequiredActor<Order> orders) =>
        AskAsync(orders, new Pay(id), state => state.Status == OrderStatus.Paid
            ? Results.Ok(state)
            : Results.Problem("That order has expired.", statusCode: 409));

    private static async Task<IResult> ListAsync(OrderList list, OrderStatus? status, ushort page = 0)
    {
        try
        {
            return Results.Ok(await list.NewestAsync(status, page));
        }
        catch (ViewUnavailableException e)
        {
            return Results.Problem(e.Message, statusCode: 503);
        }
    }

    // Ask, not Tell: RaftAkka repeats an Ask that meets the move of its order during a deploy.
    private static async Task<IResult> AskAsync(
        IRequiredActor<Order> orders, OrderCommand command, Func<OrderState, IResult> answer)
    {
        try
        {
            var state = await orders.ActorRef.Ask<OrderState>(command, AskTimeout);
            return state.Status == OrderStatus.Unknown ? Results.NotFound() : answer(state);
        }
        catch (AskTimeoutException)
        {
            return Results.Problem("The order has not answered. It is safe to try again.", statusCode: 503);
        }
    }
}
