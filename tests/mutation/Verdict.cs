namespace RaftAkka.Mutation;

/// <summary>Where tests disagree about a mutant, the fate that stands later here counts.</summary>
internal enum MutantFate
{
    Unreached,
    Survived,
    Undecided,
    Killed,
    Equivalent,
}

/// <summary>A mutant's fate, and the test that decided it.</summary>
internal sealed record Verdict(MutantFate Fate, string? Test = null)
{
    public bool IsSettled => Fate is MutantFate.Killed or MutantFate.Equivalent;
}
