using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// The owner of all that RaftAkka runs for one actor system of an application, however that is hosted. The
/// packages of the journal, the lease, the cluster, the views and the test kit meet here. Thread-safe.
/// </summary>
internal sealed class NodeRuntime : IExtension
{
    private readonly ActorSystem _system;
    private readonly NodeStop _stop;
    private readonly ConcurrentQueue<HostedGroup> _servers = new();
    private readonly ConcurrentDictionary<Type, INodePart> _parts = new();
    private volatile bool _isHostStopping;
    private bool _holdsHost;

    private NodeRuntime(ActorSystem system)
    {
        (_system, _stop) = (system, new NodeStop(system));
        Groups = new SystemGroups(system, this);
        Health = new NodeHealth(() => _servers.Select(server => server.Health), () => IsStopping);
    }

    /// <summary>The Raft servers of this node, in the order of their start.</summary>
    public IReadOnlyCollection<HostedGroup> Servers => _servers;

    /// <summary>The groups that the application has added by name.</summary>
    public SystemGroups Groups { get; }

    /// <summary>The node's readiness and problems. A feature adds its check there.</summary>
    public NodeHealth Health { get; }

    public MembershipGate Gate { get; } = new();

    /// <summary>
    /// Whether this process only calls its cluster, and runs none of its work. <c>RaftCluster</c> sets it
    /// before it starts anything.
    /// </summary>
    public bool IsClientOnly { get; set; }

    /// <summary>Whether a signal, the host or Akka has begun the stop.</summary>
    public bool IsStopping => _isHostStopping || CoordinatedShutdown.Get(_system).ShutdownReason is not null;

    public static NodeRuntime Of(ActorSystem system) => system.WithExtension<NodeRuntime, Provider>();

    public void Add(HostedGroup server) => _servers.Enqueue(server);

    public void Register<TPart>(TPart part)
        where TPart : class, INodePart => _parts[typeof(TPart)] = part;

    /// <summary>Returns a part; null if this node has not started it.</summary>
    public TPart? Find<TPart>()
        where TPart : class, INodePart => (TPart?)_parts.GetValueOrDefault(typeof(TPart));

    /// <summary>Notes that the host is going to stop the actor system.</summary>
    /// <returns>False if that was noted before.</returns>
    public bool BeginStop() => !Interlocked.Exchange(ref _isHostStopping, true);

    /// <summary>Makes a stopping host wait for this node's journals. Further calls have no effect.</summary>
    public void HoldHostForJournals()
    {
        if (!Interlocked.Exchange(ref _holdsHost, true))
            HostStop.AwaitTermination(_system, StopSteps.StopJournals.Limit, () => _stop.LastSteps);
    }

    /// <summary>Adds an action to a step of the stop.</summary>
    /// <param name="step">One of the <see cref="StopSteps"/>.</param>
    /// <param name="action">Returns soon, with a task for whatever takes longer.</param>
    /// <param name="configured">The time that the user's settings add to the step's limit.</param>
    /// <exception cref="InvalidOperationException">
    /// The actor system has terminated. If the action frees a resource, it has been run before this is
    /// thrown.
    /// </exception>
    public void OnStop(StopStep step, Func<Task> action, TimeSpan configured = default) =>
        _stop.Add(step, action, configured);

    /// <summary>Adds an action that does not wait.</summary>
    /// <inheritdoc cref="OnStop(StopStep, Func{Task}, TimeSpan)" path="/exception"/>
    public void OnStop(StopStep step, Action action) => OnStop(step, () =>
    {
        action();
        return Task.CompletedTask;
    });

    private sealed class Provider : ExtensionIdProvider<NodeRuntime>
    {
        public override NodeRuntime CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
