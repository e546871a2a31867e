using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Live;

namespace RaftAkka.Tool.Http;

/// <summary>
/// Serves a node's live page, metrics and health over HTTP: <c>/</c>, <c>/metrics</c> for Prometheus, <c>/health/live</c> and
/// <c>/health/ready</c>.
/// </summary>
internal sealed class HttpEndpoint : IAsyncDisposable
{
    // The meter of .NET itself: memory, garbage collection, CPU time.
    private const string RuntimeMeter = "System.Runtime";

    // More than the viewers of the live page and the collectors of metrics need. Each connection costs memory.
    private const int ConnectionsMax = 200;

    // Otherwise one host could keep health checks out, and Kubernetes would stop the server. A proxy for all viewers needs 32.
    private const int ConnectionsPerHostMax = ConnectionsMax / 4;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    private readonly WebApplication _web;
    private readonly LiveFeed _feed;

    private HttpEndpoint(WebApplication web, LiveFeed feed) => (_web, _feed) = (web, feed);

    /// <summary>Starts to collect metrics. Call it before the server starts, or the counters miss its first election.</summary>
    public static MeterProvider CollectMetrics() =>
        Sdk.CreateMeterProviderBuilder().AddMeter(RaftTelemetry.MeterName, RuntimeMeter).AddPrometheusExporter().Build();

    /// <summary>Starts to answer.</summary>
    /// <param name="addresses">The addresses to listen on.</param>
    /// <param name="metrics">The result of <see cref="CollectMetrics"/>.</param>
    /// <param name="health">The health of the node.</param>
    /// <param name="feed">The events of the live page. The endpoint disposes it.</param>
    /// <exception cref="ToolException">The address is in use, or not one of this machine.</exception>
    public static async Task<HttpEndpoint> StartAsync(
        IReadOnlyList<IPEndPoint> addresses, MeterProvider metrics, NodeHealth health, LiveFeed feed)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        var places = new HostPlaces(ConnectionsMax, ConnectionsPerHostMax);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.RequestHeadersTimeout = kestrel.Limits.KeepAliveTimeout = IdleTimeout;
            foreach (var address in addresses)
                kestrel.Listen(address, listen => listen.Use(next => connection => ServeAsync(connection, next, places)));
        });
        var web = builder.Build();
        web.UseOpenTelemetryPrometheusScrapingEndpoint(
            metrics, predicate: null, path: "/metrics", configureBranchedPipeline: null, optionsName: null);
        var page = new LivePage(feed);
        web.Run(async context =>
        {
            if (!await page.TryAnswerAsync(context)) await AnswerAsync(context, health);
        });
        var endpoint = new HttpEndpoint(web, feed);
        try
        {
            await web.StartAsync();
            return endpoint;
        }
        catch (Exception refused) when (refused is IOException or SocketException)
        {
            await endpoint.DisposeAsync();
            throw CannotListen($"{addresses[0]}", refused);
        }
    }

    /// <summary>Finds out where to listen, and that it is possible, before the server starts and changes its data.</summary>
    /// <param name="address">The address, <c>host:port</c>; the host may be a wildcard.</param>
    /// <exception cref="ToolException">The address is in use, or not one of this machine.</exception>
    public static async Task<IReadOnlyList<IPEndPoint>> FindFreeAsync(string address)
    {
        try
        {
            var found = await ResolveAsync(Addresses.HostOf(address), Addresses.PortOf(address));
            foreach (var one in found)
            {
                using var listener = new TcpListener(one);
                listener.Start();
            }

            return found;
        }
        catch (SocketException refused)
        {
            throw CannotListen(address, refused);
        }
    }

    // Kestrel closes the connection when this method ends.
    private static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, HostPlaces places)
    {
        var host = ConnectionLimits.HostOf(((IPEndPoint)connection.RemoteEndPoint!).Address);
        if (!places.TryTake(host)) return;

        try
        {
            await next(connection);
        }
        finally
        {
            places.Release(host);
        }
    }

    // Kestrel would listen on all addresses for a name other than localhost.
    private static async Task<IPEndPoint[]> ResolveAsync(string host, int port) => IPAddress.TryParse(host, out var literal)
        ? [new IPEndPoint(literal, port)]
        : [.. (await Dns.GetHostAddressesAsync(host)).Select(address => new IPEndPoint(address, port))];

    private static ToolException CannotListen(string address, Exception refused) => new(
        ExitCode.Usage,
        $"Cannot listen for HTTP on {address}: {refused.GetBaseException().Message}. Choose an address of this machine "
            + "that no other process uses, with --http.",
        refused);

    public async ValueTask DisposeAsync()
    {
        _feed.Dispose();   // Otherwise, the open connections of viewers would delay the end.
        await _web.DisposeAsync();
    }

    private static async Task AnswerAsync(HttpContext context, NodeHealth health)
    {
        var obstacle = context.Request.Path.Value switch
        {
            "/health/live" => health.Failure,
            "/health/ready" => await health.FindObstacleAsync(context.RequestAborted),
            _ => null,
        };
        var isKnown = context.Request.Path.StartsWithSegments("/health", StringComparison.Ordinal, out var check)
            && check.Value is "/live" or "/ready";
        var (status, text) = (isKnown, obstacle) switch
        {
            (false, _) => (HttpStatusCode.NotFound, "Not found. There are /, /metrics, /health/live and /health/ready."),
            (true, null) when check.Value == "/ready" =>
                (HttpStatusCode.OK,
                    string.Join('\n', (await health.WarningsAsync(context.RequestAborted)).Prepend("ok"))),
            (true, null) => (HttpStatusCode.OK, "ok"),
            (true, _) => (HttpStatusCode.ServiceUnavailable, obstacle),
        };
        context.Response.StatusCode = (int)status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync($"{text}\n", context.RequestAborted);
    }
}
