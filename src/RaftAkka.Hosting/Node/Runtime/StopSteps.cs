using System.Collections.Immutable;
using static Akka.Actor.CoordinatedShutdown;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Everything that a node does when it stops, in order. A feature adds its action to a step with
/// <see cref="NodeRuntime.OnStop(StopStep, Func{Task}, TimeSpan)"/>, and a step without actions is skipped.
/// </summary>
/// <remarks>
/// After SIGTERM, <see cref="HostStop"/> comes first: the node reports that it is not ready, serves for
/// <c>stop-delay</c>, and gives the web server half of the host's <c>ShutdownTimeout</c>. Then Akka's
/// coordinated shutdown begins, and with it this list.
/// <para>
/// A server with an actor system of its own runs <see cref="Systems.HostedGroup.StepDownAsync"/>, and then
/// closes. <c>AddRaft</c> runs the actions of <see cref="StopHostedGroups"/> and
/// <see cref="CloseHostedGroups"/> when its host stops. The tools close their endpoints after the step down.
/// </para>
/// </remarks>
internal static class StopSteps
{
    /// <summary>Runs while the application's actors and client still work, so a service can finish.</summary>
    public static readonly InPhase StopLeaderServices =
        new(PhaseBeforeServiceUnbind, "stop-leader-services", Seconds(1)) { IsRequired = true };

    /// <summary>Tells the other nodes that this one is stopping, in case they stop at the same
    /// time.</summary>
    public static readonly InPhase AnnounceDeparture =
        new(PhaseBeforeServiceUnbind, "announce-departure", Seconds(3));

    /// <summary>A server in the application's own actor system must do this while it has remoting.</summary>
    public static readonly InPhase TransferLeadership =
        new(PhaseBeforeServiceUnbind, "transfer-leadership", Seconds(1));

    /// <summary>Stops sending reminders, which could wake an entity that is about to move.</summary>
    public static readonly InPhase StopReminders =
        new(PhaseServiceUnbind, "stop-reminders", Seconds(1)) { IsRequired = true };

    /// <summary>
    /// Drains the clients in the application's own actor system. In this phase, the application accepts no
    /// more requests, but the actors that wait for pending calls still run.
    /// </summary>
    public static readonly InPhase DrainClients = new(PhaseServiceRequestsDone, "drain-clients", Seconds(1));

    /// <summary>
    /// Akka moves the entities in this phase, and then the singletons. The oldest node waits here, because it
    /// must not hand the singletons over to a node that is also stopping.
    /// </summary>
    public static readonly InPhase AwaitYoungerNodes =
        new(PhaseClusterShardingShutdownRegion, "await-younger-nodes", Seconds(8));

    /// <summary>Stores pending acknowledgements, or the entities' last reminders would be
    /// redelivered.</summary>
    public static readonly InPhase StoreAcknowledgements =
        new(PhaseClusterLeave, "store-acknowledgements", Seconds(1));

    /// <summary>
    /// Waits for the older nodes, because after this phase the node no longer replies to shard coordinators.
    /// A coordinator that has not heard of the exit would allocate no shard until its
    /// <c>updating-state-timeout</c>.
    /// </summary>
    public static readonly InPhase AwaitOlderNodes =
        new(PhaseClusterExiting, "await-older-nodes", Seconds(8));

    /// <summary>Projections stop before their journal, or they would log each call as a failure.</summary>
    public static readonly InPhase StopProjections =
        new(PhaseBeforeActorSystemTerminate, "stop-projections", Seconds(1)) { IsRequired = true };

    /// <summary>Views stop before their journal. A canceled handler gets 2 s of the limit.</summary>
    public static readonly InPhase StopViews =
        new(PhaseBeforeActorSystemTerminate, "stop-views", Seconds(4)) { IsRequired = true };

    /// <summary>
    /// For a server in the application's own actor system. The server never leads again afterwards, so this
    /// is the last phase in which it still has remoting. Any other server finishes its backups in the step
    /// that stops it. Both kinds then replace deleted files, and save the application's state machine.
    /// </summary>
    public static readonly InPhase FinishBackups =
        new(PhaseBeforeActorSystemTerminate, "finish-backups", Seconds(1));

    /// <summary>
    /// Drains the clients of <c>WithRaftClient</c>. Then the servers of <c>WithRaft</c> transfer their
    /// leadership, finish their backups, and stop. Until this phase, singletons and entities could call them.
    /// </summary>
    public static readonly InPhase StopHostedGroups =
        new(PhaseBeforeActorSystemTerminate, "stop-hosted-groups", Seconds(5));

    /// <summary>Frees those groups' ports and directories, if the previous step has not completed.</summary>
    public static readonly AfterUserActors CloseHostedGroups = new("close-hosted-groups", Seconds(5));

    /// <summary>Drains and stops each journal of <c>WithRaftPersistence</c>.</summary>
    public static readonly AfterUserActors StopJournals = new("stop-journals", Seconds(30));

    /// <summary>
    /// Runs this late because the singletons and entities of a downed node can run until the very end. The
    /// limit is well within the 10 s for which the coordinated shutdown waits for the actor system by
    /// default.
    /// </summary>
    public static readonly AfterAllActors ReleaseLeases = new("release-leases", Seconds(3));

    /// <summary>For leases whose store is outside this node.</summary>
    public static readonly AfterAllActors StopLeaseClient = new("stop-lease-client", Seconds(5));

    /// <summary>From now on, a successor in the same directory may revoke this node's leases.</summary>
    public static readonly AfterAllActors UnlockDirectory = new("unlock-directory", Seconds(1));

    /// <summary>Nodes that stop at the same time need a quorum to release their leases.</summary>
    public static readonly AfterAllActors AwaitStoppingNodes = new("await-stopping-nodes", Seconds(7));

    /// <summary>
    /// Drains the clients of <c>WithRaftCluster</c>. Then its servers transfer their leadership, finish their
    /// backups, and stop.
    /// </summary>
    public static readonly AfterAllActors StopClusterGroups = new("stop-cluster-groups", Seconds(29));

    public static ImmutableArray<StopStep> InOrder { get; } =
    [
        StopLeaderServices, AnnounceDeparture, TransferLeadership, StopReminders, DrainClients,
        AwaitYoungerNodes, StoreAcknowledgements, AwaitOlderNodes, StopProjections, StopViews, FinishBackups,
        StopHostedGroups, CloseHostedGroups, StopJournals, ReleaseLeases, StopLeaseClient, UnlockDirectory,
        AwaitStoppingNodes, StopClusterGroups,
    ];

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);
}
