using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.Persistence.Inspecting;

/// <summary>
/// Takes the place of Akka.Remote's TCP during an <see cref="Inspection"/>. It has no socket, so neither seed
/// nodes, discovery nor a <c>Join</c> can bring real requests to a temporary journal. The node keeps its
/// address, because it may be its own seed.
/// </summary>
internal sealed class IsolatedTransport : Transport
{
    // Akka would take the port 0 for none.
    private const int PortInPlaceOfAFreeOne = 1;

    /// <summary>Akka.Remote calls this before the application can start an actor.</summary>
    public IsolatedTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        ((ExtendedActorSystem)system).ActorPipelineResolver.Register(new SingletonStopper());
        if (system.Settings.Config.GetStringList("akka.remote.enabled-transports") is [_])
            Inspection.MarkIsolated(system);
    }

    /// <summary>The settings of an inspected actor system that has a journal.</summary>
    public static Config Settings { get; } =
        $$"""
        akka {
          remote.dot-netty.tcp.transport-class = "{{typeof(IsolatedTransport).AssemblyQualifiedName}}"

          # These keys are in the files of the real node.
          cluster.distributed-data.durable.keys = []
          cluster.sharding.distributed-data.durable.keys = []

          # These phases wait for each coordinator and singleton, also for one that has never started.
          # A region gives up 1 s before its phase ends.
          coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1200 ms
          coordinated-shutdown.phases.cluster-exiting.timeout = 500 ms

          # A node that is alone need not wait for others to see it join or leave.
          cluster { periodic-tasks-initial-delay = 50 ms, leader-actions-interval = 50 ms }
        }
        """;

    public override string SchemeIdentifier => Config.GetBoolean("enable-ssl") ? "ssl.tcp" : "tcp";

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        string?[] hosts = [Config.GetString("public-hostname"), Config.GetString("hostname"), "0.0.0.0"];
        int[] ports = [Config.GetInt("public-port"), Config.GetInt("port"), PortInPlaceOfAFreeOne];
        var address = new Address(
            SchemeIdentifier, System.Name, hosts.First(host => !string.IsNullOrEmpty(host)),
            ports.First(port => port > 0));
        return Task.FromResult((address, new TaskCompletionSource<IAssociationEventListener>()));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<AssociationHandle> Associate(Address remoteAddress) =>
        Task.FromException<AssociationHandle>(new InvalidAssociationException(
            $"A tool has only loaded this application, so RaftAkka does not let it reach {remoteAddress}."));

    public override Task<bool> Shutdown() => Task.FromResult(true);
}
