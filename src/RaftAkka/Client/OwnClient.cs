using Akka.Actor;
using Akka.Configuration;
using RaftAkka.AkkaInternals;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Client;

/// <summary>
/// A client that runs in a host, an actor system that RaftAkka owns. It does not depend on the application's
/// remoting, and still works after the application's actors have stopped.
/// </summary>
internal sealed class OwnClient
{
    private const string SystemName = "raftakka-client";

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);
    private static int _clients;

    /// <summary>Starts a client in a host. If the start throws, releases the share in the host.</summary>
    /// <param name="client">The client, which has not started.</param>
    /// <param name="settings">Its valid settings.</param>
    /// <param name="share">Its share in the host.</param>
    public OwnClient(RaftClient client, RaftClientSettings settings, HostShare share)
    {
        (Client, System) = (client, share.Host.System);
        try
        {
            if (share.Host.IsRemote) ClientSystem.Check(System);

            // The host reads the group from this actor name, to know which servers may reply to the client.
            var name = $"{settings.Group}@client-{Interlocked.Increment(ref _clients)}";
            var servers = new LocalServers(share.Host, settings);
            client.StartActor(System, settings, servers.At, name, servers.IsLocal);
        }
        catch
        {
            _ = share.LeaveAsync();
            throw;
        }

        Ended = LeaveAsync(share);
    }

    public RaftClient Client { get; }

    public ActorSystem System { get; }

    /// <summary>
    /// Completes when the client has stopped. If nothing else uses the client's host, it also waits for the
    /// host to stop.
    /// </summary>
    public Task Ended { get; }

    /// <summary>
    /// Chooses a host for a client, among the application's hosts with the same TLS and transport settings.
    /// It prefers the host of the group's server. Otherwise it uses a host without a port, and starts one if
    /// necessary.
    /// </summary>
    /// <param name="settings">The client's valid settings.</param>
    /// <param name="config">Its HOCON settings, such as those of TLS.</param>
    /// <param name="listenOn">The host name on which a new, unshared host listens; null for none.</param>
    /// <param name="owner">The application.</param>
    public static HostShare HostFor(
        RaftClientSettings settings, Config config, string? listenOn, HostOwner owner)
    {
        var shared = HostShare.All
            .Where(share => listenOn is null && share.Owner.Application == owner.Application)
            .OrderBy(share => share.Server is null)
            .FirstOrDefault(share => Fits(share, settings, config))
            ?.TryAdd(owner, server: null);
        if (shared is not null) return shared;

        var first =
            HostShare.StartHost(SystemName, ClientSystem.ConfigOf(listenOn, config), owner, server: null);
        if (listenOn is null) first.Host.Asked = config;
        return first;
    }

    /// <summary>Starts the client that the section <c>raft</c> of a configuration describes.</summary>
    /// <param name="application">The actor system to which a new host forwards its log messages.</param>
    /// <param name="config">The configuration.</param>
    /// <param name="name">The client's name in error messages.</param>
    /// <param name="isAlone">Whether the client shares its host with no other.</param>
    /// <exception cref="RaftConfigurationException">A setting is missing or invalid.</exception>
    public static OwnClient Beside(ActorSystem application, Config config, string name, bool isAlone = false)
    {
        HoconCycles.Refuse(config);
        LoggedSecrets.Report(application);
        var raft = ConfigSections.Raft(config);
        var settings =
            RaftConfiguration.ClientSettings(raft, $"{name} of the actor system '{application.Name}'");
        TlsCheck.Run(raft, server: null, application.Scheduler.Now);
        var owner = HostOwner.Of(application);
        var share = HostFor(
            settings, raft.WithFallback($"akka.loglevel = {application.Settings.LogLevel}"), listenOn: null,
            isAlone ? owner with { Application = new object() } : owner);
        return new OwnClient(new RaftClient(settings.Timeout), settings, share);
    }

    /// <summary>Stops the client.</summary>
    /// <returns><see cref="Ended"/>.</returns>
    public Task StopAsync()
    {
        Client.Dispose();
        return Ended;
    }

    /// <summary>Stops the client when an actor system terminates, after the actors below /user.</summary>
    /// <returns>The client.</returns>
    public RaftClient StopWith(ActorSystem application)
    {
        var keeper = SystemEnd.Run(application, () => StopAsync().Wait(StopTimeout));
        Ended.ContinueWith(_ => ActorAccess.Stop(keeper), TaskScheduler.Default);
        return Client;
    }

    private static bool Fits(HostShare share, RaftClientSettings client, Config config)
    {
        var (host, system) = (share.Host, share.Host.System);
        if (!host.IsRemote || host.Asked is not { } asked) return false;

        // Share a server's host only if the client's seeds are all among the server's. Other seeds may be
        // client-only addresses, which refuse connections from a server's actor system.
        var reachesServers = share.Server is { } server
            ? server.Group == client.Group && system.Name == client.ServerSystem
                && !client.Seeds.Except(server.Seeds).Any()
            : system.Name == SystemName
                && system.Settings.Config.GetString("raft.client.server-system") == client.ServerSystem;
        return reachesServers && !HostSettings.Differences(asked, config).Any();
    }

    private async Task LeaveAsync(HostShare share)
    {
        await Client.Stopped.ConfigureAwait(false);
        await share.LeaveAsync().ConfigureAwait(false);
    }
}
