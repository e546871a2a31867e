namespace RaftAkka.Mutation;

/// <summary>Where tests disagree about a mutant, the fate that stands later here counts.</summary>
internal enum MutantFate
{
    Unreached,
    Survived,
    Undecided,

    /// <summary>Its listed effect loses no data. That passes a check, but does not raise a score.</summary>
    Harmless,
    Killed,
    Equivalent,
}

/// <summary>A mutant's fate, and the test that decided it.</summary>
internal sealed record Verdict(MutantFate Fate, string? Test = null)
{
    public bool Scores => Fate is MutantFate.Killed or MutantFate.Equivalent;

    public bool IsSettled => Scores || Fate == MutantFate.Harmless;
}
