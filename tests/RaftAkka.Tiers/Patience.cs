using RaftAkka.Settings;

namespace RaftAkka.Tiers;

/// <summary>
/// How long tests wait. A limit only ends a test that hangs, so it is far beyond what a busy machine needs.
/// A test sets a limit of its own only if it expects that limit to pass.
/// </summary>
public static class Patience
{
    /// <summary>The limit of each wait, probe and call.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A leader survives a stall of this length. A cluster of several servers also waits this long for its
    /// first leader, so it cannot be as generous as <see cref="Limit"/>. Tests of failover keep the default.
    /// </summary>
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The election timeouts in HOCON, for the section <c>raft</c> or that of a journal.</summary>
    public static readonly string Elections = $$"""
        election-timeout {
          min = {{ElectionTimeout.TotalSeconds}} s
          max = {{2 * ElectionTimeout.TotalSeconds}} s
        }

        """;

    /// <summary>The limit of a client's calls in HOCON, for the same sections.</summary>
    public static readonly string Calls = $"client.timeout = {Limit.TotalSeconds} s\n";

    /// <summary>The limits of Akka and of its probes, in HOCON.</summary>
    public static readonly string Akka = $$"""
        akka {
          actor.creation-timeout = {{Limit.TotalSeconds}} s
          logger-startup-timeout = {{Limit.TotalSeconds}} s
          remote.startup-timeout = {{Limit.TotalSeconds}} s
          test.default-timeout = {{Limit.TotalSeconds}} s
          test.filter-leeway = {{Limit.TotalSeconds}} s
          test.single-expect-default = {{Limit.TotalSeconds}} s
          test.startup-timeout = {{Limit.TotalSeconds}} s
        }

        """;

    public static RaftNodeSettings ForServer(RaftNodeSettings settings) =>
        settings with { ElectionTimeoutMin = ElectionTimeout, ElectionTimeoutMax = 2 * ElectionTimeout };

    public static RaftClientSettings ForClient(RaftClientSettings settings) =>
        settings with { Timeout = Limit };
}
