using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.AkkaInternals;
using RaftAkka.Memory;
using RaftAkka.Protocol.Membership;
using RaftAkka.Telemetry;
using RaftAkka.Tls;
using RaftAkka.Wire;

namespace RaftAkka.Hosts;

/// <summary>
/// The state that all servers and clients of one actor system share: the port, the certificates, and what is
/// known about the links to other systems. Thread-safe.
/// </summary>
internal sealed class RaftHost : IExtension
{
    private RaftHost(ActorSystem system)
    {
        System = system;
        Aliases = new AddressAliases(system.EventStream.Publish, () => system.Scheduler.MonotonicClock);
        BusyLinks = new BusyLinks(() => system.Scheduler.MonotonicClock);
        Certificates = new SystemCertificates(system.Scheduler);
        Connections = new OpenConnections(system.Scheduler, system.Log);
        Dials = new DialFailures
        {
            NeedsEvents = !system.Settings.Config.GetString("akka.remote.dot-netty.tcp.transport-class", "")
                .StartsWith(nameof(RaftAkka), StringComparison.Ordinal),
        };
    }

    public ActorSystem System { get; }

    /// <summary>Whether the actor system has Akka.Remote. An embedded journal's system does not.</summary>
    public bool IsRemote => RemoteProvider.IsIn(System);

    /// <summary>
    /// The servers' address, <c>host:port</c>, if RaftAkka has started this actor system for a server.
    /// </summary>
    public string? Address { get; set; }

    /// <summary>
    /// The settings, without defaults, of the first server or client in this host; null if no others may
    /// share the host.
    /// </summary>
    public Config? Asked { get; set; }

    /// <summary>
    /// The memory budget of the host's groups and endpoints. All hosts of a process share it, because they
    /// share the heap.
    /// </summary>
    public MemoryPlan Memory { get; } = MemoryPlan.Process;

    public LocalGroups Groups { get; } = new();

    public SystemCertificates Certificates { get; }

    public OpenConnections Connections { get; }

    public AddressAliases Aliases { get; }

    public BusyLinks BusyLinks { get; }

    public DialFailures Dials { get; }

    public ClaimedAddresses Claims { get; } = new();

    /// <summary>
    /// When each peer last answered, by its address. The groups share the connections, so an answer to any
    /// group shows that the connection works.
    /// </summary>
    public ConcurrentDictionary<string, TimeSpan> PeerAnswers { get; } = [];

    /// <summary>
    /// Byte counters by peer. An endpoint adds the peers, and the transport counts their traffic.
    /// </summary>
    public ConcurrentDictionary<(string Host, int? Port), PeerTraffic> Traffic { get; } = [];

    public static RaftHost Of(ActorSystem system) => system.WithExtension<RaftHost, Provider>();

    /// <summary>The problems of a group's server that are detected outside the server's actor.</summary>
    public IEnumerable<Problem> ProblemsOf(string group) => Certificates.Problems
        .Concat(Groups[group].EndpointWarning is { } warning ? [ProblemCode.Endpoint.Notice(warning)] : [])
        .Concat(Groups[group].PurgeProblems());

    public bool IsAt(string address) =>
        string.Equals(Address, Addresses.Canonical(address), StringComparison.OrdinalIgnoreCase);

    private sealed class Provider : ExtensionIdProvider<RaftHost>
    {
        public override RaftHost CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
