using System.Text.Json;
using Akka.Actor;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Views;

namespace Wallets;

/// <summary>The aggregates, with default options, and their routes.</summary>
internal static class AggregateApi
{
    public static void AddAggregates(this IServiceCollection services) =>
        services.AddAggregate<CounterAggregate>(CounterAggregate.Name).AddAggregate<Tickets>("tickets");

    public static void AddAwaitingCounter(this IServiceCollection services) =>
        services.AddAggregate<AwaitingCounter>(AwaitingCounter.Name);

    public static void AddAwaitingTickets(this IServiceCollection services) =>
        services.AddAggregate<AwaitingTickets>(AwaitingTickets.Name);

    public static void AddCouriers(this IServiceCollection services) => Purchase.AddTo(services
        .AddSingleton<Provider>()
        .AddAggregate<Courier>("courier")
        .AddAggregate<Archive>("archive"));

    /// <summary>Call it after <c>AddAkka</c>.</summary>
    public static void AddSavers(this IServiceCollection services, string data) => services
        .AddAggregate<Saver>(Saver.Name)
        .AddView<SaverList, SaverRows>(
            "savers", Path.Combine(data, "views"), view => view.EventTypes = [typeof(Enrolled)]);

    public static void MapAggregates(this WebApplication app, IBackend backend)
    {
        app.MapCounter<CounterAggregate>("aggregates", CounterAggregate.Name, backend);
        app.MapTickets<Tickets>();
    }

    public static void MapCounter<T>(this WebApplication app, string route, string name, IBackend backend)
        where T : Aggregate
    {
        var counter = app.MapGroup($"/{route}/{{id}}");
        counter.MapPost("", (string id, string mark, IAggregateClient<T> counters, HttpContext http) =>
            AnswerAsync(counters.ExecuteAsync(id, new AddMark(mark), KeyOf(http)), http));
        counter.MapGet("", (string id, IAggregateClient<T> counters, HttpContext http) =>
            AnswerAsync(counters.QueryAsync(id, new GetMarks()), http));
        counter.MapGet("/process", (string id, IAggregateClient<T> counters, HttpContext http) =>
            AnswerAsync(counters.ExecuteAsync(id, new GetProcess()), http));
        counter.MapGet("/journal", (string id, ActorSystem system) =>
            CounterApi.CatchUpAsync(backend, system, $"{name}-{id}", CounterState.Zero));
        counter.MapGet("/users", UsersAsync<T>);
    }

    public static void MapTickets<T>(this WebApplication app)
        where T : Aggregate
    {
        app.MapPost("/tickets/{id}", (string id, IAggregateClient<T> tickets, HttpContext http) =>
            AnswerAsync(tickets.ExecuteAsync(id, new TakeTicket(), KeyOf(http)), http));
        app.MapGet("/tickets/{id}", (string id, IAggregateClient<T> tickets, HttpContext http) =>
            AnswerAsync(tickets.QueryAsync(id, new CountTickets()), http));
    }

    public static void MapCouriers(this WebApplication app)
    {
        var courier = app.MapGroup("/couriers/{id}");
        courier.MapPost("", (string id, Dispatch dispatch, IAggregateClient<Courier> all, HttpContext http) =>
            AnswerAsync(all.ExecuteAsync(id, dispatch, KeyOf(http)), http));
        courier.MapPost("/probe", (string id, string to, IAggregateClient<Courier> all, HttpContext http) =>
            AnswerAsync(all.ExecuteAsync(id, new Probe(to)), http));
        courier.MapPost(
            "/archives", (string id, int count, IAggregateClient<Courier> all, HttpContext http) =>
                AnswerAsync(all.ExecuteAsync(id, new WakeArchives(count)), http));
        courier.MapGet("", (string id, IAggregateClient<Courier> all, HttpContext http) =>
            AnswerAsync(all.QueryAsync(id, new GetCourier()), http));
        courier.MapGet("/users", UsersAsync<Courier>);

        app.MapPost("/archives/{id}", (string id, IAggregateClient<Archive> all, HttpContext http) =>
            AnswerAsync(all.ExecuteAsync(id, new Fill()), http));
        app.MapGet("/archives/{id}", (string id, IAggregateClient<Archive> all, HttpContext http) =>
            AnswerAsync(all.QueryAsync(id, new GetLength()), http));

        app.MapPost("/purchases/{id}", (string id, IAggregateClient<Purchase> all, HttpContext http) =>
            AnswerAsync(all.ExecuteAsync(id, new Buy()), http));
        app.MapPost(
            "/purchases/{id}/cancel",
            (string id, CancelShow show, IAggregateClient<Purchase> all, HttpContext http) =>
                AnswerAsync(all.ExecuteAsync(id, show), http));

        app.MapGet("/delays/{kind}", (string kind, Provider provider) => provider.SecondsOf(kind));
        app.MapPost("/provider/answer", (Provider provider) => provider.Answer());
        app.MapGet("/version", () => Results.Json(typeof(Aggregate).Assembly.GetName().Version?.ToString(3)));
    }

    public static void MapSavers(this WebApplication app)
    {
        var saver = app.MapGroup("/savers/{id}");
        saver.MapPost("", (string id, Enroll enroll, IAggregateClient<Saver> all, HttpContext http) =>
            AnswerAsync(all.ExecuteAsync(id, enroll, KeyOf(http)), http));
        saver.MapPost("/remit", (string id, Remit remit, IAggregateClient<Saver> all, HttpContext http) =>
            AnswerAsync(all.ExecuteAsync(id, remit, KeyOf(http)), http));
        saver.MapPost("/erase", async (string id, IAggregateClient<Saver> all) =>
        {
            await all.EraseAsync(id);
            return 0;
        });
        saver.MapGet("", (string id, SaverList list) =>
            Queryable.Where(list.Savers, row => row.Id == $"{Saver.Name}-{id}").CountAsync());
        app.MapGet("/receipts", Saver.ReadReceiptsAsync);
    }

    public static void AddUserHeader(this IServiceCollection services) =>
        services.AddHttpContextAccessor().AddEventHeaders(root => new()
        {
            ["user"] = root.GetRequiredService<IHttpContextAccessor>().HttpContext?.Request.Headers["User"],
        });

    // Akka.Persistence.Sql brings System.Linq.Async, which makes LINQ's operators ambiguous here.
    private static async IAsyncEnumerable<string?> UsersAsync<T>(string id, IAggregateClient<T> aggregates)
        where T : Aggregate
    {
        await foreach (var one in aggregates.ReadEventsAsync(id)) yield return one.Headers["user"];
    }

    private static string? KeyOf(HttpContext http) => http.Request.Headers["Idempotency-Key"];

    // Results.Text sets Content-Length, which the load generator needs.
    private static async Task<IResult> AnswerAsync<T>(Task<T> call, HttpContext http)
    {
        try
        {
            return Results.Text(JsonSerializer.Serialize(await call), "application/json");
        }
        catch (AggregateCallException e)
        {
            // An unknown outcome has its own status, so that a judge can check that a 503 stores nothing.
            var status = e.Failure switch
            {
                AggregateFailure.Overloaded or AggregateFailure.Unavailable =>
                    StatusCodes.Status503ServiceUnavailable,
                AggregateFailure.OutcomeUnknown => StatusCodes.Status504GatewayTimeout,
                _ => StatusCodes.Status500InternalServerError,
            };
            if (status != StatusCodes.Status500InternalServerError) http.Response.Headers.RetryAfter = "1";
            return Results.Text($"{e.Failure}: {e.Message}", statusCode: status);
        }
    }
}
