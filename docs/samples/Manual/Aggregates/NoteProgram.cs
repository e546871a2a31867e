using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;

namespace Notes;

public static class NoteProgram
{
    public static void AddHeaders(WebApplicationBuilder builder)
    {
        builder.Services.AddHttpContextAccessor();
        builder.Services.AddEventHeaders(services =>
        {
            var http = services.GetRequiredService<IHttpContextAccessor>().HttpContext;
            return new()
            {
                ["user"] = Job.User.Value ?? http?.User.FindFirstValue(ClaimTypes.NameIdentifier),
                ["correlation"] = http?.TraceIdentifier,   // Null leaves the header out.
            };
        });
    }

    public static void Map(WebApplication app)
    {
        app.MapGet("/notes/{id}/history", (string id, IAggregateClient<Note> notes, CancellationToken stop) =>
            notes.ReadEventsAsync(id, cancellationToken: stop)
                .Select(one => new { one.Timestamp, User = one.Headers["user"], one.Event.GetType().Name })
                .ToListAsync(stop));

        app.MapPost("/notes/{id}/publication", async (string id, IAggregateClient<Note> notes) =>
        {
            var version = await notes.ExecuteAsync(id, new Publish());
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(10));
            try
            {
                var end = await notes.FollowEventsAsync(id, afterVersion: version, timeout.Token)
                    .FirstAsync(one => one.Event is Published or Rejected);
                return Results.Ok(end.Event is Published);
            }
            catch (OperationCanceledException)
            {
                return Results.Accepted();   // The saga goes on.
            }
        });

        app.MapGet("/notes/{id}", async (string id, IAggregateClient<Note> notes, HttpResponse response) =>
        {
            var note = await notes.QueryAsync(id, new GetText());
            response.Headers.ETag = $"\"{note.Version}\"";
            return note.Text;
        });
        app.MapPut("/notes/{id}", async (
            string id, string text, IAggregateClient<Note> notes, HttpContext http) =>
        {
            if (!long.TryParse(http.Request.Headers.IfMatch.ToString().Trim('"'), out var version))
                return Results.StatusCode(StatusCodes.Status428PreconditionRequired);
            try
            {
                http.Response.Headers.ETag = $"\"{await notes.ExecuteAsync(id, new Edit(text, version))}\"";
                return Results.NoContent();
            }
            catch (AggregateCallException e) when (e.Code == "changed")
            {
                return Results.StatusCode(StatusCodes.Status412PreconditionFailed);
            }
        });
    }
}

public static class Job
{
    public static readonly AsyncLocal<string?> User = new();   // A job sets User.Value before its calls.
}
