namespace RaftAkka.Tiers;

/// <summary>
/// How long tests wait. A limit only ends a test that hangs, so it is far beyond what a busy machine needs.
/// A test sets a limit of its own only if it expects that limit to pass.
/// </summary>
public static class Patience
{
    /// <summary>The limit of each wait, probe and call.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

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
}
