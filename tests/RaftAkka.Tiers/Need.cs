namespace RaftAkka.Tiers;

/// <summary>What keeps a test out of the first tier, which plain <c>dotnet test</c> runs.</summary>
[Flags]
public enum Need
{
    None = 0,

    /// <summary>Timers fire, or the test reads a clock. A generous limit for a wait does not count.</summary>
    RealTime = 1,

    /// <summary>It listens or connects, or reserves a port.</summary>
    Sockets = 2,

    /// <summary>It starts another program.</summary>
    Processes = 4,

    /// <summary>
    /// It depends on the machine in another way: on root, a program beside the SDK, or on what this process
    /// allocates or opens meanwhile.
    /// </summary>
    Machine = 8,

    /// <summary>It takes too long for every commit, so only <c>tests/release.sh</c> runs it.</summary>
    LongRun = 16,
}
