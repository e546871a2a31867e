using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Reporting;
using RaftAkka.Persistence.Queries;
using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>
/// Answers <c>aggregate/LIST?name=…&amp;id=…&amp;version=…&amp;page=…</c> with one page of that list.
/// </summary>
internal sealed class LookupRoute
{
    private readonly ReplayTurns _turns = new();

    public async Task SendAsync(HttpContext context, ActorSystem system)
    {
        LookupPage page;
        try
        {
            page = await ReadAsync(context, system);
        }
        catch (ArgumentException e)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            page = LookupPage.OfFailure(Outcome.ReasonOf(e));
        }
        catch (Exception e) when (JournalSurveyor.IsFailure(e))
        {
            if (context.RequestAborted.IsCancellationRequested) return;

            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            page = LookupPage.OfFailure(Outcome.ReasonOf(e));
        }

        await LivePage.SendJsonAsync(
            context, JsonSerializer.SerializeToUtf8Bytes(page, JsonSerializerOptions.Web));
    }

    private static long VersionIn(IQueryCollection query) => $"{query["version"]}" switch
    {
        "" => long.MaxValue,
        var text when long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0 =>
            number,
        _ => throw new ArgumentException("Expected a version of at least 1, or none for the latest."),
    };

    private Task<LookupPage> ReadAsync(HttpContext context, ActorSystem system)
    {
        var (query, left) = (context.Request.Query, context.RequestAborted);
        var lookup = AggregateLookup.Of(system, $"{query["name"]}", $"{query["id"]}");
        return context.GetRouteValue("list") switch
        {
            "state" => lookup.ReadStateAsync(VersionIn(query), _turns, left),
            "events" => lookup.ReadEventsAsync(VersionIn(query), query["page"], left),
            "incoming" => lookup.ReadIncomingAsync(query["page"], left),
            "outgoing" => lookup.ReadOutgoingAsync(query["page"], left),
            _ => throw new ArgumentException("Expected the list state, events, incoming or outgoing."),
        };
    }
}
