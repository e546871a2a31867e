namespace RaftAkka.ReleasedPrograms;

/// <summary>Compares the results of a project with its plan, and with the expected differences.</summary>
internal sealed class Verdict
{
    private readonly ILookup<Fate, PlannedTest> _plan;
    private readonly List<TestResult> _results;
    private readonly List<Difference> _expected;

    /// <summary>Judges the tests whose full name contains <paramref name="only"/>.</summary>
    public Verdict(
        IEnumerable<PlannedTest> plan,
        IEnumerable<TestResult> results,
        IEnumerable<Difference> expected,
        string only)
    {
        _plan = plan.Where(test => IsChosen(test.Name)).ToLookup(test => test.Fate);
        _expected = [.. expected.Where(difference => IsChosen(difference.Name))];

        var unbuilt = _plan[Fate.Unbuilt]
            .Select(test => new TestResult(test.Name, Outcome.Unbuilt, test.Reason));
        _results = [.. results.Concat(unbuilt).OrderBy(result => result.Name, StringComparer.Ordinal)];
        Problems = [.. FindProblems()];

        bool IsChosen(string name) =>
            TestResult.MethodOf(name).Contains(only, StringComparison.OrdinalIgnoreCase);
    }

    public IReadOnlyList<string> Problems { get; }

    public string Summary =>
        $"{Count(Outcome.Passed)} passed, {Count(Outcome.Failed)} failed, {Count(Outcome.Unbuilt)} unbuilt, "
        + $"{_expected.Count} listed, {Count(Outcome.Skipped)} skipped, "
        + $"{_plan[Fate.Internal].Count()} internal";

    // The first line has the form of the lists. The log has the whole message.
    private static string Describe(TestResult result) =>
        string.Join("\n    ", [$"{result.Outcome} {result.Name}", .. result.Message.Split('\n').Take(6)]);

    private int Count(Outcome outcome) => _results.Count(result => result.Outcome == outcome);

    private IEnumerable<string> FindProblems()
    {
        foreach (var result in _results.Where(one => one.Outcome is Outcome.Failed or Outcome.Unbuilt))
            if (!_expected.Any(difference => difference.Explains(result)))
                yield return Describe(result);

        foreach (var difference in _expected.Where(one => !_results.Any(one.Explains)))
            yield return $"This listed difference has not occurred. Correct or remove it: {difference.Name}";

        var finished = _results.Select(result => result.Method);
        foreach (var name in _plan[Fate.Runs].Select(test => test.Name).Except(finished))
            yield return $"This test has no result: {name}";

        if (Count(Outcome.Passed) + Count(Outcome.Failed) == 0) yield return "No test has run.";
    }
}
