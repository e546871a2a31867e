using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Access;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Etcd.Http;
using RaftAkka.Etcd.Services;
using RaftAkka.Hosts;
using RaftAkka.Inbound;
using RaftAkka.Platform;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Etcd;

/// <summary>Serves etcd's v3 API beside a server of the key-value store.</summary>
internal sealed class EtcdEndpoint(WebApplication web, Backend backend) : IAsyncDisposable
{
    // Kept short, because a node has five seconds for its whole shutdown.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMilliseconds(500);

    // Startup waits only this long for the warm-up, because the rest of it needs a leader.
    private static readonly TimeSpan WarmUpWait = TimeSpan.FromSeconds(1);

    /// <summary>The bytes that calls, streams and watchers hold.</summary>
    public long MemoryUsed => backend.Memory.Used;

    /// <summary>The number of leases that it renews for its connections.</summary>
    public int RenewedLeases => backend.Leases.Count;

    /// <summary>Resolves the addresses to listen on, and checks that they are free.</summary>
    /// <param name="address">The address, <c>host:port</c>; the host may be a wildcard.</param>
    /// <exception cref="RaftConfigurationException">It is in use, or not one of this machine.</exception>
    public static Task<IReadOnlyList<IPEndPoint>> FindFreeAsync(string address) =>
        FindFreeAsync(address, CannotListen);

    /// <summary>
    /// The same check for any web server. <c>cannotListen</c> creates the exception to throw.
    /// </summary>
    public static async Task<IReadOnlyList<IPEndPoint>> FindFreeAsync(
        string address, Func<string, Exception, Exception> cannotListen)
    {
        try
        {
            // Resolve the host here, because Kestrel would listen on all addresses for any name other than
            // localhost.
            var host = Addresses.HostOf(address);
            var hosts = IPAddress.TryParse(host, out var literal)
                ? [literal]
                : await Dns.GetHostAddressesAsync(host).ConfigureAwait(false);
            var found =
                hosts.Distinct().Select(one => new IPEndPoint(one, Addresses.PortOf(address))).ToList();
            found.ForEach(ListenSocket.Probe);
            return found;
        }
        catch (SocketException refused)
        {
            throw cannotListen(address, refused);
        }
    }

    /// <summary>Starts to listen. Calls wait until the cluster has a leader.</summary>
    /// <param name="system">The server's actor system.</param>
    /// <param name="server">The server's settings.</param>
    /// <param name="options">Valid options, with an address.</param>
    /// <exception cref="RaftConfigurationException">It is in use, or not one of this machine.</exception>
    public static async Task<EtcdEndpoint> StartAsync(
        ActorSystem system, RaftNodeSettings server, EtcdOptions options)
    {
        var addresses = await FindFreeAsync(options.Listen!).ConfigureAwait(false);
        var advertised = options.Advertise ?? Reachable(options.Listen!, addresses, server);

        // Listen on IPv6 too, as etcd does, but only if clients need it, because a firewall may cover only
        // IPv4.
        if (addresses[0].Address.Equals(IPAddress.Any)
            && await HasOnlyIPv6Async(advertised).ConfigureAwait(false))
            addresses = await FindFreeAsync($"[::]:{addresses[0].Port}").ConfigureAwait(false);
        var log = Logging.GetLogger(
            system, $"akka://{system.Name}/user/{Backend.ClientName(server)}");
        var ofCluster = TlsSettings.From(system.Settings.Config);
        var access = RaftHost.Of(system).Groups[server.Group.Value].Access;
        var tls = options.Insecure ? null : options.OwnTls ?? ofCluster?.ForClients();
        var warnings = new RemoteWarnings(log, () => system.Scheduler.MonotonicClock);
        var (files, max) = (new FileReserve(LibC.OpenFilesMax, warnings), options.Connections);
        var listeners = new WebListeners(
            new HostPlaces(max, Math.Max(1, max * 3 / 4)),
            $"the limit is {max} connections, and three quarters of them for one host "
                + "(raft.etcd.connections-max)",
            (socket, _) => files.RefusalOf(socket), warnings);
        (TlsHandshakes, AccessRules?)? secured = tls is null
            ? null
            : (new(tls, RaftHost.Of(system).Certificates.Load(tls, isForClients: true, log)),
                options.ClientCertificates ? access ?? tls.Access : null);

        var backend = new Backend(system, server, options, log);
        var connections =
            new EtcdConnections(secured, backend.Memory, warnings, RaftHost.Of(system).Connections);
        var cluster = new ClusterService(backend, ofCluster is null ? "http" : "https");
        var auth = new AuthService(warnings);
        var warmUp = new WarmUp();
        var web = Build(backend, cluster, auth, host => host
            .ConfigureKestrel(kestrel => connections.Configure(kestrel, addresses, warmUp))
            .ConfigureServices(services => services.AddSingleton<IConnectionListenerFactory>(listeners)
                .AddSingleton<IConnectionListenerFactory>(warmUp)));
        var endpoint = new EtcdEndpoint(web, backend);
        try
        {
            await web.StartAsync().ConfigureAwait(false);
        }
        catch (Exception refused) when (refused is IOException or SocketException)
        {
            await endpoint.DisposeAsync().ConfigureAwait(false);
            throw CannotListen(options.Listen!, refused);
        }

        var url = $"{(tls is null ? "http" : "https")}://{advertised}";
        RaftHost.Of(system).Groups[server.Group.Value].EndpointUrl = url;
        _ = backend.Urls.ReplicateAsync();
        _ = backend.Jump.ReplicateAsync();
        if (options.WarmsUp) backend.WarmedUp = warmUp.RunAsync(backend);
        await backend.WarmedUp.WaitAsync(WarmUpWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        log.Info(LogId.EtcdListening, "raft {0}: serving etcd's API at {1}", server.Server, url);
        return endpoint;
    }

    /// <summary>Ends streams, and gives other calls a moment to finish.</summary>
    public async ValueTask DisposeAsync()
    {
        await backend.BeginStopAsync().ConfigureAwait(false);
        using (var drain = new CancellationTokenSource(DrainTimeout))
            await web.StopAsync(drain.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await web.DisposeAsync().ConfigureAwait(false);
        await backend.DisposeAsync().ConfigureAwait(false);
    }

    private static WebApplication Build(
        Backend backend, ClusterService cluster, AuthService auth, Action<IWebHostBuilder> listen)
    {
        var (grpc, gateway) = (new GrpcMethods(backend.CallMetrics), new JsonGateway(backend.CallMetrics));
        new EtcdRoutes(cluster, auth, grpc).BindAll();
        new EtcdRoutes(cluster, auth, gateway).BindAll();

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        listen(builder.WebHost.UseKestrelCore());
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();

        var web = builder.Build();
        web.Run(new CallDispatch(backend, grpc, gateway).DispatchAsync);
        return web;
    }

    private static string Reachable(
        string listen, IReadOnlyList<IPEndPoint> addresses, RaftNodeSettings server)
    {
        if (!addresses[0].Address.Equals(IPAddress.Any) && !addresses[0].Address.Equals(IPAddress.IPv6Any))
            return listen;

        var own = server.Members.Single(member => member.Server == server.Server).Address;
        return $"{own[..own.LastIndexOf(':')]}:{addresses[0].Port}";
    }

    private static async Task<bool> HasOnlyIPv6Async(string address)
    {
        var lookup = Dns.GetHostAddressesAsync(Addresses.HostOf(address));
        await ((Task)lookup).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return lookup is { IsCompletedSuccessfully: true, Result: [_, ..] hosts } && Socket.OSSupportsIPv6
            && hosts.All(host => host.AddressFamily == AddressFamily.InterNetworkV6);
    }

    private static RaftConfigurationException CannotListen(string address, Exception refused) => new(
        "The etcd endpoint",
        [$"It cannot listen on {address}: {refused.GetBaseException().Message}. Choose an address of "
            + "this machine that no other process uses."]);

    // The default host lifetime would intercept the signals that are meant for the application.
    internal sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
