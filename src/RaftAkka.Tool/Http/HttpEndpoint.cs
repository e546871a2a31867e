using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using RaftAkka.Etcd;
using RaftAkka.Etcd.Http;
using RaftAkka.Hosting.Health;
using RaftAkka.Inbound;
using RaftAkka.Platform;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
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

    // Without a limit per host, one host could block the health checks, and Kubernetes would stop the server.
    // A proxy that serves all viewers needs 32 connections.
    private const int ConnectionsPerHostMax = ConnectionsMax / 4;

    private const string ForeignHost =
        "The live page listens on loopback, so its address must name localhost or a loopback address. "
        + "Change the host in the address, or in the proxy's header Host.";

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    private readonly WebApplication _web;
    private readonly List<LiveFeed> _feeds;

    private HttpEndpoint(WebApplication web, List<LiveFeed> feeds) => (_web, _feeds) = (web, feeds);

    /// <summary>The address of the live page.</summary>
    public string Url => _web.Urls.First();

    /// <summary>Starts to collect metrics. Call it before the server starts, or the counters miss its first election.</summary>
    public static MeterProvider CollectMetrics() =>
        Sdk.CreateMeterProviderBuilder().AddMeter(RaftTelemetry.MeterName, RuntimeMeter).AddPrometheusExporter().Build();

    /// <summary>Starts serving HTTP.</summary>
    /// <param name="addresses">The addresses to listen on.</param>
    /// <param name="metrics">The result of <see cref="CollectMetrics"/>.</param>
    /// <param name="health">The health of the node.</param>
    /// <param name="feed">The events of the live page. The endpoint disposes it.</param>
    /// <param name="warnings">The log for refused connections; null for none.</param>
    /// <exception cref="ToolException">The address is in use, or not one of this machine.</exception>
    public static Task<HttpEndpoint> StartAsync(
        IReadOnlyList<IPEndPoint> addresses, MeterProvider metrics, GroupHealth health, LiveFeed feed, RemoteWarnings? warnings = null) =>
        StartAsync(addresses, [feed], warnings, others =>
        {
            others.UseOpenTelemetryPrometheusScrapingEndpoint(
                metrics, predicate: null, path: "/metrics", configureBranchedPipeline: null, optionsName: null);
            others.Run(context => AnswerAsync(context, health));
        });

    /// <summary>Serves only the live page, of a cluster as a client sees it.</summary>
    /// <param name="address">The address, <c>host:port</c>; null for a free port on loopback.</param>
    /// <param name="cluster">The client.</param>
    /// <exception cref="ToolException">The address is in use, or not one of this machine.</exception>
    public static Task<HttpEndpoint> StartPageAsync(string? address, IClusterCommands cluster) =>
        StartPageAsync(
            address, LiveFeed.Of([new("", cluster.Name, Group: "", cluster.ObserveAsync)], text => text),
            overview: null);

    /// <summary>
    /// Serves only the live page, for several groups and a journal's <see cref="LivePage.Overview"/>.
    /// </summary>
    public static async Task<HttpEndpoint> StartPageAsync(
        string? address, List<LiveFeed> feeds, Func<Task<byte[]>>? overview)
    {
        var addresses = address is null ? [new IPEndPoint(IPAddress.Loopback, 0)] : await FindFreeAsync(address);
        var isLocal = addresses.All(one => LoopbackHost.Has(one.Address));
        return await StartAsync(addresses, feeds, warnings: null, others: _ => { }, overview, isLocal);
    }

    private static async Task<HttpEndpoint> StartAsync(
        IReadOnlyList<IPEndPoint> addresses, List<LiveFeed> feeds, RemoteWarnings? warnings,
        Action<WebApplication> others, Func<Task<byte[]>>? overview = null, bool isLocal = false)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, EtcdEndpoint.NoSignals>();
        var listeners = new WebListeners(
            new HostPlaces(ConnectionsMax, ConnectionsPerHostMax),
            $"the limit is {ConnectionsMax} HTTP connections, and {ConnectionsPerHostMax} for one host",
            new FileReserve(LibC.OpenFilesMax, warnings).TryAddGuest, warnings);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.RequestHeadersTimeout = kestrel.Limits.KeepAliveTimeout = IdleTimeout;
            foreach (var address in addresses) kestrel.Listen(address);
        });
        builder.Services.AddSingleton<IConnectionListenerFactory>(listeners);   // Kestrel prefers the last one.
        var web = builder.Build();
        var page = new LivePage(feeds) { Overview = overview };
        web.Use(async (context, next) =>
        {
            if (isLocal && !LoopbackHost.IsNamedBy(context.Request.Host.Host))
                await SendAsync(context, HttpStatusCode.Forbidden, ForeignHost);
            else if (!await page.TryAnswerAsync(context))
                await next(context);
        });
        others(web);
        var endpoint = new HttpEndpoint(web, feeds);
        try
        {
            await web.StartAsync();
            feeds.ForEach(feed => feed.Start());
            return endpoint;
        }
        catch (Exception refused) when (refused is IOException or SocketException)
        {
            await endpoint.DisposeAsync();
            throw CannotListen($"{addresses[0]}", refused);
        }
    }

    /// <summary>
    /// Resolves the address and checks that it can be bound. Call it before the server starts and changes its
    /// data.
    /// </summary>
    /// <param name="address">The address, <c>host:port</c>; the host may be a wildcard.</param>
    /// <exception cref="ToolException">The address is in use, or not one of this machine.</exception>
    public static Task<IReadOnlyList<IPEndPoint>> FindFreeAsync(string address) => EtcdEndpoint.FindFreeAsync(address, CannotListen);

    private static ToolException CannotListen(string address, Exception refused) => new(
        ExitCode.Usage,
        $"Cannot listen for HTTP on {address}: {refused.GetBaseException().Message}. Choose an address of this machine "
            + "that no other process uses, with --http.",
        refused);

    public async ValueTask DisposeAsync()
    {
        // Disconnect the viewers first, or their open connections would delay the shutdown.
        _feeds.ForEach(feed => feed.Dispose());
        await _web.DisposeAsync();
    }

    private static async Task AnswerAsync(HttpContext context, GroupHealth health)
    {
        var (status, text) = context.Request.Path.Value switch
        {
            "/health/live" => Format(new(health.Outage is { Severity: ProblemSeverity.Failed } failure ? [failure] : [])),
            "/health/ready" => Format(await health.ReportForClientsAsync(context.RequestAborted)),
            _ => (HttpStatusCode.NotFound, "Not found. There are /, /metrics, /health/live and /health/ready."),
        };
        await SendAsync(context, status, text);
    }

    private static async Task SendAsync(HttpContext context, HttpStatusCode status, string text)
    {
        context.Response.StatusCode = (int)status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync($"{text}\n", context.RequestAborted);
    }

    private static (HttpStatusCode, string) Format(ProblemReport report) => report.IsReady
        ? (HttpStatusCode.OK, string.Join('\n', report.Texts.Prepend("ok")))
        : (HttpStatusCode.ServiceUnavailable, string.Join('\n', report.Texts));
}
