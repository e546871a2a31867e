using System.Net;

namespace RaftAkka.S3;

/// <summary>
/// Buffers each HTTP response, unless it is an object's content. Reports progress to the call's
/// <see cref="SilenceWatch"/> whenever bytes are sent or received.
/// </summary>
internal sealed class BufferingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const int StepBytes = 32 * 1024;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        (SilenceWatch.Current ?? new SilenceWatch(Timeout.InfiniteTimeSpan))
            .RunAsync((onProgress, token) => ExchangeAsync(request, onProgress, token), cancellationToken);

    // The AWS SDK puts the name of this operation in the query string.
    private static bool AsksForObject(HttpRequestMessage request) =>
        request.RequestUri!.Query == "?x-id=GetObject";

    private static async Task CopyAsync(
        HttpContent from, Stream to, Action onProgress, CancellationToken token)
    {
        var source = await from.ReadAsStreamAsync(token).ConfigureAwait(false);
        var step = new byte[StepBytes];
        while (await source.ReadAsync(step, token).ConfigureAwait(false) is > 0 and var count)
        {
            await to.WriteAsync(step.AsMemory(0, count), token).ConfigureAwait(false);
            onProgress();
        }
    }

    private static HttpContent WithHeadersOf(HttpContent original, HttpContent replacement)
    {
        foreach (var (name, values) in original.Headers.NonValidated)
            replacement.Headers.TryAddWithoutValidation(name, values);
        return replacement;
    }

    private async Task<HttpResponseMessage> ExchangeAsync(
        HttpRequestMessage request, Action onProgress, CancellationToken token)
    {
        if (request.Content is { Headers.ContentLength: > StepBytes } sent)
            request.Content = WithHeadersOf(sent, new WatchedContent(sent, onProgress));

        var response = await base.SendAsync(request, token).ConfigureAwait(false);
        onProgress();
        if (response.IsSuccessStatusCode && AsksForObject(request)) return response;

        using var received = response.Content;
        using var body = new MemoryStream();
        await CopyAsync(received, body, onProgress, token).ConfigureAwait(false);
        response.Content =
            WithHeadersOf(received, new ByteArrayContent(body.GetBuffer(), 0, (int)body.Length));
        return response;
    }

    private sealed class WatchedContent(HttpContent content, Action onProgress) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
            CopyAsync(content, stream, onProgress, cancellationToken);

        protected override bool TryComputeLength(out long length)
        {
            length = content.Headers.ContentLength!.Value;
            return true;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) content.Dispose();
            base.Dispose(disposing);
        }
    }
}
