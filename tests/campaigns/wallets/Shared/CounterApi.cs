using Akka.Actor;
using Akka.Hosting;
using Akka.Streams;
using Microsoft.AspNetCore.Mvc;

namespace Wallets;

/// <summary>
/// The routes of the counters that are plain persistent actors. Akka delivers a message at most once, and
/// such an actor cannot tell that it is outdated, so these routes retry, and confirm their reads.
/// </summary>
internal static class CounterApi
{
    // The reads of a counter with such an id come from its memory alone, so only the lease protects them.
    private const string UnconfirmedSuffix = "-unconfirmed";

    // Long enough for a takeover.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    public static void MapCounters(this WebApplication app, IBackend backend)
    {
        var counter = app.MapGroup("/counters/{id}");
        counter.MapPost("", (
            string id, string mark, [FromHeader(Name = "Idempotency-Key")] string key,
            IRequiredActor<Counter> counters) =>
            AnswerAsync(token => AskAsync<CounterState>(counters, new AddOne(id, mark, key), token)));
        counter.MapGet("", (string id, IRequiredActor<Counter> counters, ActorSystem system) =>
            AnswerAsync(async token =>
            {
                var state = await AskAsync<CounterState>(counters, new ReadCounter(id), token);
                if (id.EndsWith(UnconfirmedSuffix, StringComparison.Ordinal)) return state;

                // An actor lacks events if its process was frozen, or if its predecessor's write came late.
                return await CatchUpAsync(backend, system, Counter.PersistenceIdOf(id), state)
                    .WaitAsync(token);
            }));
        counter.MapGet("/process", (string id, IRequiredActor<Counter> counters) =>
            AnswerAsync(token => AskAsync<int>(counters, new LocateCounter(id), token)));
        counter.MapGet("/journal", (string id, ActorSystem system) =>
            CatchUpAsync(backend, system, Counter.PersistenceIdOf(id), CounterState.Zero));
    }

    /// <summary>Applies the journal's events after a state, whose count is its sequence number.</summary>
    public static Task<CounterState> CatchUpAsync(
        IBackend backend, ActorSystem system, string persistenceId, CounterState known) =>
        backend.QueriesOf(system)
            .CurrentEventsByPersistenceId(persistenceId, known.Count + 1, long.MaxValue)
            .RunAggregate(
                known,
                (state, stored) =>
                    state.After(stored.Event is AddedWithKey keyed ? keyed.Added : (OneAdded)stored.Event),
                system.Materializer());

    // Earlier attempts stay open, so a slow answer still counts.
    private static async Task<T> AskAsync<T>(
        IRequiredActor<Counter> counters, CounterCommand command, CancellationToken token)
    {
        List<Task<T>> attempts = [];
        while (true)
        {
            attempts.Add(counters.ActorRef.Ask<T>(command, token));
            var first = Task.WhenAny(attempts);
            await ((Task)first).WaitAsync(RetryInterval, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (first.IsCompleted) return await await first;

            token.ThrowIfCancellationRequested();
        }
    }

    private static async Task<IResult> AnswerAsync<T>(Func<CancellationToken, Task<T>> call)
    {
        using var limit = new CancellationTokenSource(CallTimeout);
        try
        {
            return Results.Ok(await call(limit.Token));
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return Results.Text("The outcome is unknown.", statusCode: StatusCodes.Status504GatewayTimeout);
        }
        finally
        {
            // This ends the attempts that have no answer.
            await limit.CancelAsync();
        }
    }
}
