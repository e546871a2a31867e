using System.Text.RegularExpressions;

namespace RaftAkka.Mutation;

/// <summary>The tests that give one score: an area's unit tests, or those with the simulator.</summary>
/// <param name="folder">It has a copy of each project's build, under the project's name.</param>
/// <param name="projects">The names of the test projects.</param>
/// <param name="pattern">Chooses test methods by their full names.</param>
internal sealed class TestSuite(string folder, string[] projects, Regex pattern)
{
    /// <summary>Judges the unsettled mutants. False if there are some, and no test to judge them.</summary>
    public async Task<bool> TryJudge(Scoreboard board, string mutatedFile)
    {
        var passing = 0;
        foreach (var project in projects)
        {
            if (board.Unsettled is []) return true;

            var copy = Path.Combine(folder, project);
            File.Copy(mutatedFile, Path.Combine(copy, Path.GetFileName(mutatedFile)), overwrite: true);
            using var process = new TestProcess(copy, project, Path.GetFileNameWithoutExtension(mutatedFile));
            var judge = new MutantJudge(process);
            await judge.RunBaseline((await process.Start()).Where(test => pattern.IsMatch(test)));
            Console.WriteLine($"{judge.PassingTests} test methods of {project} pass without a mutant");
            passing += judge.PassingTests;

            foreach (var mutant in board.Unsettled)
            {
                board.Add(mutant, await judge.Judge(mutant));
                Console.WriteLine(board.Describe(mutant));
            }
        }

        if (passing == 0)
            Console.Error.WriteLine($"no score: no passing test matches '{pattern}'; mend it or the tests");
        return passing > 0;
    }
}
