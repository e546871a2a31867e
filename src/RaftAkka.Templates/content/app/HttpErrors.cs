using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Cluster.Entities;
using RaftAkka.Views;

namespace Shop;

/// <summary>Gives each error its status and its reason. Only status 503 asks for another try.</summary>
public static class HttpErrors
{
    public static void Require(bool holds, string reason, int status = 400)
    {
        if (!holds) throw new BadHttpRequestException(reason, status);
    }

    // The reasons quote exceptions. For public callers, replace those of the statuses above 409.
    public static async Task AnswerErrorsAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await next(http);
        }
        catch (Exception e) when (StatusOf(e) is { } status && !http.Response.HasStarted)
        {
            var reason = e.InnerException is JsonException json ? json.Message : e.Message;
            await Results.Problem(reason, statusCode: status).ExecuteAsync(http);
        }
    }

    private static int? StatusOf(Exception failure) => failure switch
    {
        BadHttpRequestException bad => bad.StatusCode,
        EntityException { Failure: EntityFailure.Refused } => 409,
        EntityException { Failure: EntityFailure.Rejected } => 422,
        EntityException { Failure: EntityFailure.Faulted } or NotPermittedException => 500,

        // Such a request may have taken effect. So this is right only while a repetition changes nothing.
        EntityException or RaftClientException or ViewUnavailableException => 503,
        _ => null,
    };
}
