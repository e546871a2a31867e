using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace RaftAkka.Tool.Live;

/// <summary>Serves the live page: its files, and its events.</summary>
/// <param name="feeds">One for each group. The page shows the first, unless its URL selects another.</param>
internal sealed class LivePage(params IReadOnlyList<LiveFeed> feeds)
{
    // Everything comes from this server, and no other page may embed this one.
    private const string ContentPolicy =
        "default-src 'none'; connect-src 'self'; img-src 'self'; script-src 'self'; style-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly Dictionary<string, (string File, string Type)> Files = new(StringComparer.Ordinal)
    {
        ["/"] = ("index.html", "text/html; charset=utf-8"),
        ["/page/page.css"] = ("page.css", "text/css; charset=utf-8"),
        ["/page/page.js"] = ("page.js", "text/javascript; charset=utf-8"),
        ["/page/picture.js"] = ("picture.js", "text/javascript; charset=utf-8"),
        ["/page/table.js"] = ("table.js", "text/javascript; charset=utf-8"),
        ["/page/ask.js"] = ("ask.js", "text/javascript; charset=utf-8"),
        ["/page/chart.js"] = ("chart.js", "text/javascript; charset=utf-8"),
        ["/page/feed.js"] = ("feed.js", "text/javascript; charset=utf-8"),
        ["/page/findings.js"] = ("findings.js", "text/javascript; charset=utf-8"),
        ["/page/lookup.js"] = ("lookup.js", "text/javascript; charset=utf-8"),
        ["/page/overview.js"] = ("overview.js", "text/javascript; charset=utf-8"),
        ["/page/text.js"] = ("text.js", "text/javascript; charset=utf-8"),
        ["/page/icon.svg"] = ("icon.svg", "image/svg+xml"),
    };

    /// <summary>Returns the JSON of the journal's panels; null for a page without a journal.</summary>
    public Func<Task<byte[]>>? Overview { get; init; }

    /// <summary>Sends a JSON response that no browser or proxy may cache.</summary>
    public static async Task SendJsonAsync(HttpContext context, byte[] json)
    {
        context.Response.ContentType = "application/json; charset=utf-8";
        context.Response.Headers[HeaderNames.XContentTypeOptions] = "nosniff";
        context.Response.Headers[HeaderNames.CacheControl] = "no-store";
        await context.Response.Body.WriteAsync(json, context.RequestAborted);
    }

    /// <summary>Answers a request if it is for the page.</summary>
    public async Task<bool> TryAnswerAsync(HttpContext context)
    {
        switch (context.Request.Path.Value ?? "/")
        {
            case "/events":
                await SendEventsAsync(context, feeds);
                return true;
            case "/overview" when Overview is null:
                context.Response.StatusCode = StatusCodes.Status204NoContent;
                return true;
            case "/overview":
                await SendJsonAsync(context, await Overview());
                return true;
            case var path:
                return await TrySendFileAsync(context, path);
        }
    }

    /// <summary>Answers with one of the page's files, if the path names one.</summary>
    public static async Task<bool> TrySendFileAsync(HttpContext context, string path)
    {
        if (!Files.TryGetValue(path, out var found)) return false;

        context.Response.ContentType = found.Type;
        context.Response.Headers[HeaderNames.ContentSecurityPolicy] = ContentPolicy;
        context.Response.Headers[HeaderNames.XContentTypeOptions] = "nosniff";
        context.Response.Headers[HeaderNames.CacheControl] = "no-cache";   // After an upgrade, the files must fit together.
        await using var content = typeof(LivePage).Assembly.GetManifestResourceStream($"Page/{found.File}")!;
        context.Response.ContentLength = content.Length;
        if (!HttpMethods.IsHead(context.Request.Method)) await content.CopyToAsync(context.Response.Body, context.RequestAborted);
        return true;
    }

    /// <summary>
    /// Streams the events of the requested group until the viewer disconnects. With the query parameter
    /// <c>after</c>, a Unix time in milliseconds, it sends only the current status and the history, with the
    /// load samples after that time. The page polls in this way, because all tabs of a browser share six
    /// connections.
    /// </summary>
    public static async Task SendEventsAsync(HttpContext context, IReadOnlyList<LiveFeed> feeds)
    {
        var feed = feeds.FirstOrDefault(one => one.Title == context.Request.Query["group"]) ?? feeds[0];
        var isPoll =
            long.TryParse($"{context.Request.Query["after"]}", CultureInfo.InvariantCulture, out var after);
        using var viewer = feed.TryJoin(loadAfter: after);
        if (viewer is null)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync($"This server already has {LiveFeed.ViewersMax} viewers.\n");
            return;
        }

        context.Response.ContentType = "text/event-stream";
        context.Response.Headers[HeaderNames.CacheControl] = "no-store";
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();   // For compression.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, viewer.Dropped);
        try
        {
            var events = viewer.EventsAsync(stop.Token);
            await foreach (var sent in isPoll ? events.Take(2) : events)
                await context.Response.Body.WriteAsync(sent, stop.Token);
        }
        catch (OperationCanceledException)
        {
            context.Abort();   // The viewer has left, or is too slow for an orderly end.
        }
    }
}
