using Akka.Actor;
using Akka.Coordination;

namespace RaftAkka.Coordination.Store;

/// <summary>Lengthens all leases of an actor system that shares its store with no other process.</summary>
internal sealed class LeaseDuration : IExtension
{
    /// <summary>The shortest <c>heartbeat-timeout</c>. Set it before the first lease is created.</summary>
    public TimeSpan Minimum { get; set; }

    public static LeaseDuration Of(ActorSystem system) => system.WithExtension<LeaseDuration, Provider>();

    public TimeoutSettings Extend(TimeoutSettings timeouts) =>
        timeouts.HeartbeatTimeout < Minimum ? timeouts.WithHeartbeatTimeout(Minimum) : timeouts;

    public LeaseSettings Extend(LeaseSettings lease) =>
        lease.WithTimeoutSettings(Extend(lease.TimeoutSettings));

    private sealed class Provider : ExtensionIdProvider<LeaseDuration>
    {
        public override LeaseDuration CreateExtension(ExtendedActorSystem system) => new();
    }
}
