using Akka.Actor;
using Akka.Hosting;
using Akka.Streams;
using RaftAkka.Cluster.Entities;

namespace Wallets;

/// <summary>The routes of the counters. The header <c>Idempotency-Key</c> gives a request an id.</summary>
internal static class CounterApi
{
    // Long enough for a takeover.
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    public static void MapCounters(this WebApplication app, IBackend backend)
    {
        var counter = app.MapGroup("/counters/{id}");
        counter.MapPost("", (string id, string? mark, HttpRequest http) =>
            AnswerAsync<CounterState>(new AddOne(id, mark ?? ""), http));
        counter.MapGet("", (string id, HttpRequest http) =>
            AnswerAsync<CounterState>(new ReadCounter(id), http));
        counter.MapGet("/process", (string id, HttpRequest http) =>
            AnswerAsync<int>(new LocateCounter(id), http));
        counter.MapGet("/journal", (string id, ActorSystem system) =>
            ReadJournalAsync(backend, system, Counter.PersistenceIdOf(id)));
    }

    public static Task<CounterState> ReadJournalAsync(
        IBackend backend, ActorSystem system, string persistenceId) => backend.QueriesOf(system)
            .CurrentEventsByPersistenceId(persistenceId, 0, long.MaxValue)
            .RunAggregate(
                CounterState.Zero, (state, stored) => state.After((OneAdded)stored.Event),
                system.Materializer());

    private static async Task<IResult> AnswerAsync<T>(CounterCommand command, HttpRequest http)
    {
        var region = http.HttpContext.RequestServices.GetRequiredService<ActorRegistry>().Get<Counter>();
        try
        {
#if !WITHOUT_COMMAND_IDS
            if (http.Headers["Idempotency-Key"] is [{ } key])
                return Results.Ok(
                    await region.AskEntityAsync<T>(command, new EntityCommandId(key), AskTimeout));
#endif
            return Results.Ok(await region.AskEntityAsync<T>(command, AskTimeout));
        }
        catch (EntityException e)
        {
            return Results.Text($"{e.Failure}: {e.Message}", statusCode: e.Failure switch
            {
                EntityFailure.Unavailable => StatusCodes.Status503ServiceUnavailable,
                EntityFailure.OutcomeUnknown => StatusCodes.Status504GatewayTimeout,
                _ => StatusCodes.Status500InternalServerError,
            });
        }
    }
}
