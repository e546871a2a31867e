using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace RaftAkka.Mutation;

/// <summary>Mutation testing. <c>mutate.sh</c> builds the tests, copies them into a folder, and starts this program.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        switch (arguments)
        {
            case ["host", var testAssembly, var mutatedAssembly]:
                TestHost.Serve(testAssembly, mutatedAssembly);
                return 0;
            case [var project, var sources, var folder, var testProjects, var tests, var storyProjects, var stories, .. var choice]:
                var unitTests = new TestSuite(folder, testProjects.Split(' '), new Regex(tests));
                var simulator = storyProjects == "" ? null : new TestSuite(folder, storyProjects.Split(' '), new Regex(stories));
                try
                {
                    return await Run(project, sources.Split(' '), folder, unitTests, simulator, choice);
                }
                catch (BadChoiceException bad)
                {
                    Console.Error.WriteLine(bad.Message);
                    return 2;
                }
            default:
                Console.Error.WriteLine("start this program with tests/campaigns/mutation/mutate.sh");
                return 2;
        }
    }

    private static async Task<int> Run(
        string project, string[] sources, string folder, TestSuite unitTests, TestSuite? simulator, string[] choice)
    {
        var arguments = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "compiler.json")))!["Items"]!["CscCommandLineArgs"]!;
        var compiler = new MutantCompiler(project, arguments.AsArray().Select(item => (string)item!["Identity"]!));
        var candidates = sources.SelectMany(source => compiler.MutantsIn(Path.GetFullPath(source, project))).ToList();
        var sample = Sample.From(choice);
        var mutants = (sample?.Draw(candidates, compiler) ?? compiler.Compiling([.. Named(candidates, choice)])).ToList();
        var chosen = $"{mutants.Count} mutants of {candidates.Count} candidates{(sample is null ? "" : $", by {sample}")}";
        Console.WriteLine(chosen);
        if (mutants.Count == 0) return 2;

        // A harmless mutant only scores if a test kills it, so a sample judges it.
        var excused = Reasons.Read().Where(reason => sample is null || reason.Value == MutantFate.Equivalent);
        var board = new Scoreboard(mutants, excused.ToDictionary());
        var mutatedFile = compiler.Emit(board.Unsettled, folder);

        Console.WriteLine("== unit tests");
        if (!await unitTests.TryJudge(board, mutatedFile)) return 2;
        var unitScore = board.DescribeScore();

        if (simulator is not null)
        {
            Console.WriteLine("== simulator");
            if (!await simulator.TryJudge(board, mutatedFile)) return 2;
        }

        Console.WriteLine($"== {chosen}");
        Console.WriteLine($"unit tests:         {unitScore}");
        if (simulator is not null) Console.WriteLine($"with the simulator: {board.DescribeScore()}");

        // A minimum for a sample would fail by chance, or invite tests that aim at the sample.
        if (sample is not null || board.Unsettled is []) return 0;

        Console.WriteLine($"No test kills these mutants. Write one, or give a reason in {Reasons.Path}:");
        foreach (var mutant in board.Unsettled) Console.WriteLine(mutant);
        return 1;
    }

    private static IEnumerable<Mutant> Named(List<Mutant> candidates, string[] choice)
    {
        // Otherwise code would leave a check unnoticed, just by getting another name.
        if (choice.Except(candidates.SelectMany(mutant => mutant.Names)).ToList() is [_, ..] unknown)
            throw new BadChoiceException(
                $"this area has no mutant by these names: {string.Join(' ', unknown)}. Name the code as it is today.");
        return candidates.Where(mutant => mutant.Names.Any(choice.Contains));
    }
}
