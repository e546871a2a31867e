using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftAkka.Telemetry;

namespace RaftAkka.AspNetCore;

/// <summary>The ports on which the web server listens.</summary>
internal static class ServerPorts
{
    private static readonly Action<ILogger, int, string, Exception?> WriteMissing =
        LoggerMessage.Define<int, string>(
            LogLevel.Warning, new EventId((int)LogId.PagePortUnused, nameof(LogId.PagePortUnused)),
            "Nobody can open the live page: it has the port {Port}, but the web server listens on {Ports}. "
            + "Add that port on localhost to the server's URLs.");

    /// <summary>Call it after the start. A Unix socket has the port 0.</summary>
    public static IEnumerable<int> Of(IServiceProvider services) =>
        (services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()?.Addresses ?? [])
        .Select(address => BindingAddress.Parse(address).Port);

    /// <summary>Warns at the start, because all other ports only answer with an empty 404.</summary>
    public static void WarnIfMissing(IServiceProvider services, int port) =>
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
        {
            if (Of(services).Distinct().ToList() is [_, ..] ports && !ports.Contains(port))
                WriteMissing(
                    services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(RaftPageEndpoints)),
                    port, string.Join(", ", ports), null);
        });
}
