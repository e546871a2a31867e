using Akka.Actor;
using Akka.Coordination;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Coordination.Store;

/// <summary>The lease of Akka's Split Brain Resolver, as an actor system has configured it.</summary>
internal sealed class ResolverLease(ActorSystem system)
{
    private const string Resolver = "akka.cluster.split-brain-resolver";
    private const string Section = $"{Resolver}.lease-majority";

    public string Name { get; } =
        system.Settings.Config.GetString($"{Section}.lease-name")?.Trim() is { Length: > 0 } name
            ? name
            : $"{system.Name}-akka-sbr";

    /// <summary>How long the winner of a split keeps the lease, so that a late side cannot win too.</summary>
    public TimeSpan ReleaseAfter { get; } =
        system.Settings.Config.GetTimeSpan($"{Section}.release-after", TimeSpan.FromSeconds(40));

    public bool IsUsed { get; } =
        system.Settings.Config.GetString($"{Resolver}.active-strategy")?.Trim() == "lease-majority";

    /// <summary>Lets the resolver's lease last <see cref="ReleaseAfter"/> even if its holder dies.</summary>
    public LeaseSettings Extend(LeaseSettings settings) =>
        settings.LeaseName == Name && settings.TimeoutSettings.HeartbeatTimeout < ReleaseAfter
            ? settings.WithTimeoutSettings(settings.TimeoutSettings.WithHeartbeatTimeout(
                ReleaseAfter < KeyValueLimits.TimeToLiveMax ? ReleaseAfter : KeyValueLimits.TimeToLiveMax))
            : settings;
}
