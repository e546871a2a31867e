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

    // The share of stable-after that passes before an eviction. The rest is left for the members' steps, and
    // for an election in the store.
    private const double EvictionShare = 0.7;

    // The time that an eviction takes: two steps of a member, its write, and Akka's gossip.
    private static readonly TimeSpan EvictionTime = TimeSpan.FromSeconds(4);

    // The minimum heartbeat pause, because a system with Akka's defaults, such as a ClusterClient, sends a
    // heartbeat only every 4 s.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(5);

    /// <summary>How long a link may be broken once a member has noticed that.</summary>
    /// <returns>Null if the application has chosen another rule for who survives.</returns>
    public static TimeSpan? EvictionDelay(Config config, Type provider)
    {
        if (provider != typeof(TakeoverMargin) && provider != typeof(SplitBrainResolverProvider)) return null;

        if (new SplitBrainResolverSettings(config) is not
            { DowningStrategy: SplitBrainResolverSettings.KeepMajorityName, KeepMajorityRole: null } resolver)
            return null;

        // Also wait for a long lease to expire, as far as the resolver's stable-after leaves time for it.
        var stableAfter = resolver.DowningStableAfter;
        var expiry = Math.Min(LeaseOf(config).Ticks, (stableAfter - EvictionTime).Ticks);
        return TimeSpan.FromTicks(Math.Max((stableAfter * EvictionShare).Ticks, expiry));
    }

    /// <summary>
    /// Adds RaftAkka's Akka.Remote defaults, which override Akka's but none of the application's settings. In
    /// <c>reference.conf</c>, they would override settings that the application appends later.
    /// </summary>
    public static void AddRemotingDefaults(Akka.Actor.Settings settings, Type? provider)
    {
        // Guards against recursion: new settings make Akka recreate its serializers, which calls this again.
        var config = settings.Config;
        if (config.HasPath(Marker)) return;

        // Keep Akka's 4 s heartbeat interval if the application has set a short pause. Akka waits for the sum
        // of both, so that pause may rely on the interval.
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

    // Closing a connection loses its messages, so keep it open for as long as the peer may hold its lease.
    private static TimeSpan PauseOf(Config config, Type? provider)
    {
        var pause = LeaseOf(config);
        if (typeof(SplitBrainResolverProvider).IsAssignableFrom(provider))
            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks, config.GetTimeSpan(StableAfter).Ticks / 2));
        return pause < PauseMin ? PauseMin : pause;
    }
}
