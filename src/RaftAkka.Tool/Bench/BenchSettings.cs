namespace RaftAkka.Tool.Bench;

/// <summary>The settings of a run.</summary>
internal sealed record BenchSettings
{
    /// <summary>The operations of the run.</summary>
    public BenchOperation Operation { get; init; } = BenchOperation.Put;

    /// <summary>The percentage of reads.</summary>
    public int ReadsPercent => Operation switch
    {
        BenchOperation.Get => 100,
        BenchOperation.Mixed => MixedReadsPercent,
        _ => 0,
    };

    /// <summary>The percentage of reads for <see cref="BenchOperation.Mixed"/>.</summary>
    public int MixedReadsPercent { get; init; } = 50;

    /// <summary>
    /// Closed loop: the number of operations in flight. Open loop: the maximum.
    /// </summary>
    public int InFlight { get; init; } = 100;

    /// <summary>
    /// Open loop: the operations per second, started whether or not earlier ones have ended. Null for a
    /// closed loop.
    /// </summary>
    public double? Rate { get; init; }

    /// <summary>The length of a value.</summary>
    public int ValueBytes { get; init; } = 256;

    /// <summary>The number of keys.</summary>
    public int Keys { get; init; } = 10_000;

    /// <summary>Whether a run with reads writes its keys first. Turn it off if an earlier run has.</summary>
    public bool WritesKeysFirst { get; init; } = true;

    /// <summary>How the keys are chosen.</summary>
    public KeyDistribution Distribution { get; init; } = KeyDistribution.Uniform;

    /// <summary>The number of clients, each with its own actor system and connections.</summary>
    public int Clients { get; init; } = 1;

    /// <summary>The time of the load before the measurement.</summary>
    public TimeSpan WarmUp { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time of the measurement.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether to read back the acknowledged writes at the end.</summary>
    public bool Verify { get; init; } = true;
}

/// <summary>The operations of a run.</summary>
internal enum BenchOperation
{
    Put,
    Get,
    Mixed,

    /// <summary>A transaction that compares a key, reads it, and writes it.</summary>
    Txn,

    /// <summary>A put that ends when it is acknowledged and the watcher of its key has the change.</summary>
    Watch,
}

/// <summary>How a run chooses its keys.</summary>
internal enum KeyDistribution
{
    /// <summary>All keys equally often.</summary>
    Uniform,

    /// <summary>A few of them very often: key n in proportion to 1 / n^0.99.</summary>
    Zipf,

    /// <summary>One after another, repeatedly.</summary>
    Sequential,
}
