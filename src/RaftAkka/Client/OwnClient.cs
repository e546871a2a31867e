using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Client;

/// <summary>
/// A client in a host of RaftAkka's. It does not depend on the application's remoting, and works after the
/// application's actors have stopped.
/// </summary>
internal sealed class OwnClient
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Starts a client in the host of the application's server of its group. Without such a server, or with
    /// other settings of TLS or of the transport, the client gets a host of its own.
    /// </summary>
    /// <param name="client">The client, which has not started.</param>
    /// <param name="settings">Its valid settings.</param>
    /// <param name="config">Its HOCON settings, such as those of TLS.</param>
    /// <param name="listenOn">The host name to listen on; null for none.</param>
    /// <param name="owner">The application.</param>
    public OwnClient(
        RaftClient client, RaftClientSettings settings, Config config, string? listenOn, HostOwner owner)
    {
        var beside = HostShare.All
            .Find(share => share.Owner.Application == owner.Application && Fits(share, settings, config, listenOn))
            ?.TryAdd(owner, server: null);
        var share = beside
            ?? HostShare.StartHost("raftakka-client", ClientSystem.ConfigOf(listenOn, config), owner, server: null);
        (Client, System) = (client, share.Host.System);
        try
        {
            if (beside is null) ClientSystem.Check(System);
            var servers = new LocalServers(share.Host, settings);
            client.StartActor(System, settings, servers.At, beside is null ? "client" : null);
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

    /// <summary>Ends when the client has stopped, and also its host if nothing else uses that.</summary>
    public Task Ended { get; }

    /// <summary>Starts the client that the section <c>raft</c> of a configuration describes.</summary>
    /// <param name="application">The actor system that gets the log.</param>
    /// <param name="config">The configuration.</param>
    /// <param name="name">The client's name in error messages.</param>
    /// <exception cref="RaftConfigurationException">A setting is missing or invalid.</exception>
    public static OwnClient Beside(ActorSystem application, Config config, string name)
    {
        var raft = ConfigSections.Raft(config);
        var settings =
            RaftConfiguration.ClientSettings(raft, $"{name} of the actor system '{application.Name}'");
        TlsCheck.Run(raft, server: null, application.Scheduler.Now);
        return new OwnClient(
            new RaftClient(settings.Timeout), settings,
            raft.WithFallback($"akka.loglevel = {application.Settings.LogLevel}"), listenOn: null,
            HostOwner.Of(application));
    }

    /// <summary>Stops the client, and waits for <see cref="Ended"/>.</summary>
    public void Stop()
    {
        Client.Dispose();
        Ended.Wait(StopTimeout);
    }

    /// <summary>Stops the client when an actor system terminates, after the actors below /user.</summary>
    public void StopWith(ActorSystem application)
    {
        var keeper = SystemEnd.Run(application, Stop);
        Ended.ContinueWith(_ => ((IInternalActorRef)keeper).Stop(), TaskScheduler.Default);
    }

    // Seeds that are no members may be addresses for clients only, which refuse a server's actor system.
    private static bool Fits(HostShare share, RaftClientSettings client, Config config, string? listenOn) =>
        share.Server is { } server && server.Group == client.Group
        && (!share.Host.IsRemote
            || (listenOn is null && share.Host.System.Name == client.ServerSystem
                && client.Seeds.All(seed => server.Members.Any(member => member.Address == seed))
                && !HostSettings.Differences(share.Host.Asked, config).Any()));

    private async Task LeaveAsync(HostShare share)
    {
        await Client.Stopped.ConfigureAwait(false);
        await share.LeaveAsync().ConfigureAwait(false);
    }
}
