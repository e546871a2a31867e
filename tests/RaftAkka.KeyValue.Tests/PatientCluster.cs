using RaftAkka.TestKit;

namespace RaftAkka.KeyValue.Tests;

/// <summary>The options of test clusters with the limits of <see cref="Patience"/>.</summary>
internal static class PatientCluster
{
    /// <summary>Three servers that replace a leader quickly.</summary>
    public static readonly RaftTestOptions ForFailover = new() { TuneClient = Patience.ForClient };

    /// <summary>Three servers whose leader survives a stall.</summary>
    public static readonly RaftTestOptions OfThree = ForFailover with { Tune = Patience.ForServer };

    public static readonly RaftTestOptions OfOne = OfThree with { Servers = 1 };
}
