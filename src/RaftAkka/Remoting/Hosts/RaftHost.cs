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
/// What the servers and clients of one actor system have once: its port, its certificates, and what it knows
/// about its links to other systems. Thread-safe.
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

    /// <summary>Whether the actor system has Akka.Remote. That of an embedded journal has not.</summary>
    public bool IsRemote => RemoteProvider.IsIn(System);

    /// <summary>The address of its servers, <c>host:port</c>, if RaftAkka has started it for one.</summary>
    public string? Address { get; set; }

    /// <summary>
    /// What its first server or client has set, without defaults; null if it takes no others.
    /// </summary>
    public Config? Asked { get; set; }

    /// <summary>
    /// The plan of its groups and endpoints. All hosts of a process share it, like the heap.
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
    /// When each peer last answered, by its address. The groups share the connections, so an answer to any of
    /// them shows that these work.
    /// </summary>
    public ConcurrentDictionary<string, TimeSpan> PeerAnswers { get; } = [];

    /// <summary>The transport counts the bytes of the peers that an endpoint has added here.</summary>
    public ConcurrentDictionary<(string Host, int? Port), PeerTraffic> Traffic { get; } = [];

    public static RaftHost Of(ActorSystem system) => system.WithExtension<RaftHost, Provider>();

    /// <summary>The problems of a group's server that its actor does not know.</summary>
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
