using System.Net;
using Akka.Actor;
using Akka.Discovery;
using Akka.Event;
using RaftAkka.Coordination;
using RaftAkka.Coordination.Store;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// The method <c>raft</c> of Akka.Discovery. Each actor system that loads it announces itself in the store of
/// the <see cref="RaftLease"/>, until it stops or its lease expires.
/// </summary>
public sealed class RaftServiceDiscovery : ServiceDiscovery
{
    private const string Section = "akka.discovery.raft";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly LeaseStore _store;
    private readonly Announcements _announcements;

    /// <summary>Starts the announcement. Akka.Discovery calls it.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public RaftServiceDiscovery(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        var mistakes = new List<string>();
        var own = new SettingReader(system.Settings.Config.GetConfig(Section)?.Root, Section, mistakes);
        own.RefuseUnknown(["class", "service-name", "public-hostname", "public-port", "read-only"]);
        var (service, remoting) = (own.Text("service-name") ?? system.Name, system.Provider.DefaultAddress);
        var (host, port) = (own.Text("public-hostname") ?? remoting.Host, own.Count("public-port", 0));
        if (port == 0) port = remoting.Port ?? 0;
        var announces = !own.Boolean("read-only", false) && !NodeRuntime.Of(system).IsClientOnly;
        if (announces && (host is null or "0.0.0.0" or "[::]" || port is < 1 or > IPEndPoint.MaxPort))
            mistakes.Add(
                $"Nobody can reach \"{host}:{port}\". Set public-hostname and public-port, or read-only.");
        SettingRules.Require($"The section {Section}", mistakes);

        var leases = RaftLeases.Get(system);
        _store = leases.Store;
        _announcements = new Announcements(_store);
        if (announces) _ = AnnounceAsync(service, $"{host}:{port}", leases.HeartbeatTimeout);
    }

    /// <summary>
    /// Finds the announced addresses of a service, also by its name in Cluster Bootstrap: <c>my-shop</c> for
    /// <c>My_Shop</c>. Port name and protocol are ignored. The first call waits up to 2 s for the nodes.
    /// </summary>
    /// <exception cref="TimeoutException">It is not known yet whether a node uses this store.</exception>
    /// <exception cref="Client.RaftClientException">The store has not answered in time.</exception>
    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        ArgumentNullException.ThrowIfNull(lookup);
        var found = await _announcements.FindAsync(lookup.ServiceName, resolveTimeout).ConfigureAwait(false);
        return new Resolved(lookup.ServiceName, [.. found.Select(TargetOf)]);
    }

    private static ResolvedTarget TargetOf(string address)
    {
        var host = address[..address.LastIndexOf(':')];
        var port = int.Parse(address.AsSpan(host.Length + 1), provider: null);
        return new ResolvedTarget(host, port, IPAddress.TryParse(host, out var ip) ? ip : null);
    }

    private async Task AnnounceAsync(string service, string address, TimeSpan timeToLive)
    {
        for (var hasWarned = false; !_store.IsDisposed; await Task.Delay(RetryDelay).ConfigureAwait(false))
        {
            try
            {
                var lease = await _store.Keeper.GrantAsync(timeToLive).ConfigureAwait(false);
                await using (lease.ConfigureAwait(false))
                    await _announcements.KeepAsync(service, address, lease).ConfigureAwait(false);
                hasWarned = false;
            }
            catch (Exception e)
            {
                if (!hasWarned && !_store.IsDisposed)
                    _store.Log.Warning(
                        LogId.AddressNotAnnounced,
                        "Could not announce {0}, and keeps trying: {1}", address, e.Message);
                hasWarned = true;
            }
        }
    }
}
