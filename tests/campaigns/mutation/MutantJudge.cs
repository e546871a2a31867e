namespace RaftAkka.Mutation;

/// <summary>Decides whether the tests notice a mutant.</summary>
internal sealed class MutantJudge(TestProcess process)
{
    // A test that has killed one mutant of a file often kills the next, so it runs as if it were this much faster.
    private const int KillerAdvantage = 30;

    private readonly List<TestRun> _baseline = [];
    private readonly HashSet<(string File, string Test)> _killers = [];

    public int PassingTests => _baseline.Count;

    /// <summary>Runs the tests without a mutant, to learn which of them pass and what they reach.</summary>
    public async Task RunBaseline(IEnumerable<string> tests)
    {
        foreach (var test in tests)
        {
            var run = await process.Run(test, mutant: null, timeout: TimeSpan.FromMinutes(5), processorTimeMax: TimeSpan.MaxValue);
            if (run.End == TestEnd.Passed) _baseline.Add(run);
            else Console.WriteLine($"left out: {test} does not pass without a mutant ({run.End})");
        }
    }

    /// <summary>Returns the mutant's fate, and the test that decided it.</summary>
    public async Task<Verdict> Judge(Mutant mutant)
    {
        var reaching = _baseline.Where(run => run.Reached.Contains(mutant.Id))
            .OrderBy(run => run.Duration / (_killers.Contains((mutant.File, run.Test)) ? KillerAdvantage : 1)).ToList();
        string? undecided = null;
        foreach (var normal in reaching)
        {
            var (test, _, duration, processorTime, _) = normal;
            async Task<TestEnd> RunWith(Mutant? active) => (await process.Run(
                test, active, TimeSpan.FromSeconds(60) + 5 * duration, TimeSpan.FromSeconds(5) + 5 * processorTime,
                stepsMax: 1_000_000 + 20 * normal.Steps)).End;

            var end = await RunWith(mutant);
            if (end == TestEnd.Passed) continue;
            if (end == TestEnd.TimedOut) return new(MutantFate.Undecided, test);

            // A busy machine, or what an earlier mutant left in the host, also makes tests fail.
            if (await RunWith(null) != TestEnd.Passed) await process.Start();
            else if (await RunWith(mutant) == TestEnd.Failed)
            {
                _killers.Add((mutant.File, test));
                return new(MutantFate.Killed, test);
            }
            undecided = test;
        }

        if (undecided is not null) return new(MutantFate.Undecided, undecided);
        return new(reaching.Count == 0 ? MutantFate.Unreached : MutantFate.Survived, null);
    }
}
