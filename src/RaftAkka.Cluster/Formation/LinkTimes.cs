using Akka.Cluster.SBR;
using Akka.Configuration;
using RaftAkka.Coordination;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// The order of the reactions to a silent link. By default, Akka's failure detector notices it after 4 s, a
/// lease expires after 10 s, the connection is replaced after 11 s, and one end is evicted after 19 s. The
/// resolver would down both after 24 s.
/// </summary>
internal static class LinkTimes
{
    public const string StableAfter = "akka.cluster.split-brain-resolver.stable-after";

    private const string Detector = "akka.remote.transport-failure-detector";
    private const string Marker = "akka.remote.has-raft-defaults";

    // The rest of stable-after is for the steps of the members, and an election in the store.
    private const double EvictionShare = 0.7;

    // Two steps of a member, its write, and Akka's gossip.
    private static readonly TimeSpan EvictionTime = TimeSpan.FromSeconds(4);

    // A system with Akka's defaults, such as a ClusterClient, sends a heartbeat every 4 s.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(5);

    /// <summary>How long a link may be broken once a member has noticed that.</summary>
    /// <returns>Null if the application has chosen another rule for who survives.</returns>
    public static TimeSpan? EvictionDelay(Config config, Type provider)
    {
        if (provider != typeof(TakeoverMargin) && provider != typeof(SplitBrainResolverProvider)) return null;

        if (new SplitBrainResolverSettings(config) is not
            { DowningStrategy: SplitBrainResolverSettings.KeepMajorityName, KeepMajorityRole: null } resolver)
            return null;

        // A long lease gets its time to expire, too, as far as the resolver leaves that.
        var stableAfter = resolver.DowningStableAfter;
        var expiry = Math.Min(LeaseOf(config).Ticks, (stableAfter - EvictionTime).Ticks);
        return TimeSpan.FromTicks(Math.Max((stableAfter * EvictionShare).Ticks, expiry));
    }

    /// <summary>
    /// Puts our defaults of Akka.Remote above Akka's, and below all of the application's settings. In
    /// <c>reference.conf</c>, they would hide those that an application appends later.
    /// </summary>
    public static void AddRemotingDefaults(Akka.Actor.Settings settings, Type? provider)
    {
        // New settings make Akka create its serializers again, which leads back here.
        var config = settings.Config;
        if (config.HasPath(Marker)) return;

        // Akka waits for the sum of interval and pause, so an application's short pause may rely on the 4 s.
        var keepsInterval = config.GetTimeSpan($"{Detector}.acceptable-heartbeat-pause") < PauseMin;
        settings.InjectTopLevelFallback($"""
            {Marker} = on
            akka.remote.retry-gate-closed-for = 500 ms
            akka.remote.dot-netty.tcp.applied-adapters = [raft-lasting]

            # Each connection wakes twice in this time.
            akka.remote.system-message-ack-piggyback-timeout = 1 s

            # Akka times this with the calendar clock, and then quarantines. The adapter has its own limit.
            akka.remote.initial-system-message-delivery-timeout = 36500 d
            {Detector}.acceptable-heartbeat-pause = {(long)PauseOf(config, provider).TotalMilliseconds} ms
            {(keepsInterval ? "" : $"{Detector}.heartbeat-interval = 1 s")}
            """);
    }

    private static TimeSpan LeaseOf(Config config) =>
        config.GetTimeSpan($"{RaftLease.ConfigPath}.heartbeat-timeout");

    // Closing a connection loses its messages, so it stays for as long as its peer may keep the lease.
    private static TimeSpan PauseOf(Config config, Type? provider)
    {
        var pause = LeaseOf(config);
        if (typeof(SplitBrainResolverProvider).IsAssignableFrom(provider))
            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks, config.GetTimeSpan(StableAfter).Ticks / 2));
        return pause < PauseMin ? PauseMin : pause;
    }
}
