namespace RaftAkka.Tiers;

/// <summary>
/// Some tests repeat one check over many seeds or bits. Every commit runs a part of each such sweep, and a
/// run with the variable <c>WHOLE_SWEEPS</c> runs all of it.
/// </summary>
public static class Sweep
{
    /// <summary>The number of repetitions in this run.</summary>
    public static int Of(int whole, int part) =>
        Environment.GetEnvironmentVariable("WHOLE_SWEEPS") is null or "" ? part : whole;
}
