using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Runs;

/// <summary>The settings that all seeds of a campaign share.</summary>
/// <param name="Workload">Creates the workload of one seed.</param>
internal sealed record RunSettings(Func<IWorkload> Workload)
{
    public const int DefaultSteps = 20_000;

    /// <summary>How many servers; null lets each seed choose 3 or 5.</summary>
    public int? Servers { get; init; }

    /// <summary>How many steps the faults last: turns of actors, arrivals of messages, timers.</summary>
    public int Steps { get; init; } = DefaultSteps;

    public FaultKinds Faults { get; init; } = FaultKinds.All;

    /// <summary>Creates the known bug to bring back.</summary>
    public Func<Breakage> Break { get; init; } = () => Breakage.None;

    /// <summary>The promise at the end: once the faults stop, every client's command is answered within this.</summary>
    public static TimeSpan ServesAgainWithin { get; } = TimeSpan.FromSeconds(10);
}
