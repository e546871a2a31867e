namespace RaftAkka.Testing;

/// <summary>
/// A test that only runs with the whole sweeps. It repeats faults with real processes that each commit meets
/// in the simulator.
/// </summary>
internal sealed class LongRunFactAttribute : Xunit.FactAttribute
{
    public LongRunFactAttribute() => Skip = ReasonToSkip;

    public LongRunFactAttribute(Systems systems) =>
        Skip = FactOnAttribute.ReasonToSkip(systems) ?? ReasonToSkip;

    private static string? ReasonToSkip => Sweep.IsWhole ? null : "a long run; set WHOLE_SWEEPS";
}
