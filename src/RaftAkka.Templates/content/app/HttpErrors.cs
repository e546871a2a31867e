using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Views;

namespace Shop;

/// <summary>Gives each error its status and its reason. Only status 503 asks for another try.</summary>
public static class HttpErrors
{
    public static void Require(bool holds, string reason, int status = 400)
    {
        if (!holds) throw new BadHttpRequestException(reason, status);
    }

    public static async Task AnswerErrorsAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await next(http);
        }
        catch (Exception e) when (StatusOf(e) is { } status && !http.Response.HasStarted)
        {
            // The reasons of these statuses can quote exceptions, and other customers' data. So only the
            // log gets them, except in an overload, of which RaftAkka warns itself.
            var isSecret = status >= 500
                && !http.RequestServices.GetRequiredService<IHostEnvironment>().IsDevelopment();
            if (isSecret && e is not AggregateCallException { Failure: AggregateFailure.Overloaded })
                http.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(HttpErrors))
                    .LogWarning("Answered with status {Status}: {Reason}", status, e.Message);

            var reason = isSecret ? null : e.InnerException is JsonException json ? json.Message : e.Message;
            if (status == 503) http.Response.Headers.RetryAfter = "1";   // Seconds.
            await Results.Problem(reason, statusCode: status).ExecuteAsync(http);
        }
    }

    private static int? StatusOf(Exception failure) => failure switch
    {
        BadHttpRequestException bad => bad.StatusCode,
        AggregateCallException { IsTransient: true } => 503,   // Also if a rollout has not finished.
        AggregateCallException { Failure: AggregateFailure.Invalid } => 400,
        AggregateCallException { Code: "not-found" } => 404,
        AggregateCallException { Failure: AggregateFailure.Refused } => 409,
        AggregateCallException { Failure: AggregateFailure.EventsDeleted } => 410,
        AggregateCallException { Failure: AggregateFailure.KeyReused } => 422,
        AggregateCallException { Failure: AggregateFailure.Faulted } or NotPermittedException => 500,

        // An overload or an outage. The request may have taken effect, so its retry must change nothing.
        AggregateCallException or RaftClientException or ViewUnavailableException => 503,
        _ => null,
    };
}
