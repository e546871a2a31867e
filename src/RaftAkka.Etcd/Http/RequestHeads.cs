using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Measures and drops the path, headers and trailers of requests. Kestrel may keep a stream of HTTP/2 long
/// after its call, and only small streams make its limit for their number a limit for their memory.
/// </summary>
internal static class RequestHeads
{
    /// <summary>The limit for a request's headers, as the client sends them.</summary>
    public const int SentBytesMax = 32 * 1024;

    // Usual headers stay, because Kestrel reuses their strings for the next request.
    private const int UsualBytesMax = 2 * 1024;

    // What a stream cannot drop: the request line, and the empty table of its headers.
    private const int RemainingBytesMax = 10 * 1024;

    // With more trailers, even their empty table is large.
    private const int UsualTrailersMax = 16;

    // A header is two strings in UTF-16. Kestrel keeps the target whole, and as a path and a query.
    public static long BytesOf(HttpContext context)
    {
        var letters = 2L * context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Length;
        foreach (var (name, values) in context.Request.Headers)
        {
            letters += name.Length;
            foreach (var value in values) letters += 32 + value!.Length;
        }

        return 2 * letters;
    }

    /// <summary>Drops the headers of a request, if its head takes unusually many bytes.</summary>
    /// <returns>The bytes that may remain.</returns>
    public static long Drop(HttpContext context, long headBytes)
    {
        if (headBytes <= UsualBytesMax) return headBytes;

        // Clear would keep the values of well-known headers for reuse.
        var headers = context.Request.Headers;
        foreach (var name in headers.Keys.ToList()) headers.Remove(name);
        return Math.Min(headBytes, RemainingBytesMax);
    }

    /// <returns>Whether the request had trailers, of which nothing remains.</returns>
    public static bool DropTrailers(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestTrailersFeature>() is not { Available: true } feature
            || feature.Trailers.Count is 0 or > UsualTrailersMax)
            return false;

        feature.Trailers.Clear();
        return true;
    }
}
