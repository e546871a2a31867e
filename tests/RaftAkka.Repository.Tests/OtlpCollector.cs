using System.Collections.Concurrent;
using Microsoft.AspNetCore.Hosting;

namespace RaftAkka.Repository.Tests;

/// <summary>Keeps what an application exports with OpenTelemetry's protocol over HTTP.</summary>
internal sealed class OtlpCollector(WebApplication server) : IAsyncDisposable
{
    private readonly ConcurrentQueue<(string Path, string Body)> _exports = [];

    /// <summary>The arguments that make an application export to this collector.</summary>
    public string[] Settings =>
    [
        $"--OTEL_EXPORTER_OTLP_ENDPOINT={server.Urls.Single()}",
        "--OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf",
        "--OTEL_METRIC_EXPORT_INTERVAL=1000",
    ];

    public static async Task<OtlpCollector> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var server = builder.Build();
        var collector = new OtlpCollector(server);
        server.Run(collector.KeepAsync);
        await server.StartAsync();
        return collector;
    }

    // Protobuf has its strings in plain UTF-8, so a search needs no schema.
    public bool Has(string signal, string text) => _exports.Any(
        export => export.Path == $"/v1/{signal}" && export.Body.Contains(text, StringComparison.Ordinal));

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private async Task KeepAsync(HttpContext http)
    {
        using var body = new StreamReader(http.Request.Body);
        _exports.Enqueue((http.Request.Path, await body.ReadToEndAsync()));
    }
}
