namespace RaftAkka.Mutation;

/// <summary>The verdict on each mutant of a run, after all tests that it has met so far.</summary>
internal sealed class Scoreboard(List<Mutant> mutants, Dictionary<string, MutantFate> excused)
{
    private readonly Dictionary<Mutant, Verdict> _verdicts = mutants.ToDictionary(
        mutant => mutant,
        mutant => new Verdict(excused.GetValueOrDefault(mutant.Id, MutantFate.Unreached)));

    public List<Mutant> Unsettled => mutants.FindAll(mutant => !_verdicts[mutant].IsSettled);

    public void Add(Mutant mutant, Verdict verdict)
    {
        if (verdict.Fate > _verdicts[mutant].Fate) _verdicts[mutant] = verdict;
    }

    public string Describe(Mutant mutant)
    {
        var (fate, test) = _verdicts[mutant];
        return test is null ? $"{fate} {mutant}" : $"{fate} {mutant} in {test}";
    }

    public string DescribeScore()
    {
        var score = 100 * _verdicts.Values.Count(verdict => verdict.Scores) / mutants.Count;
        var counts = _verdicts.Values.CountBy(verdict => verdict.Fate).OrderByDescending(count => count.Key)
            .Select(count => $"{count.Value} {count.Key}");
        return $"{score}% of {mutants.Count} ({string.Join(", ", counts)})";
    }
}
