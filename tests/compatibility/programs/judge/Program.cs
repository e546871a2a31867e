using RaftAkka.ReleasedPrograms;

// Old.targets calls 'list' or 'select' before it compiles a project. run.sh calls 'judge' after its tests.
switch (args)
{
    case ["list", var folder]:
        var tests = OldTest.AllIn(new OldProject(folder).Today);
        Plan.Write(folder, tests.Select(test => new PlannedTest(test.Name, Fate.Runs, "")));
        return 0;
    case ["select", var folder, var releasedAssemblies]:
        var project = new OldProject(folder);
        var selection = new Selection(project, Directory.GetFiles(releasedAssemblies, "*.dll"));
        project.WriteSourcesWithout(selection.LeftOut);
        Plan.Write(folder, selection.Tests);
        return 0;
    case ["judge", var folder, var resultFile, var expectedFile, var only]:
        var verdict = new Verdict(
            Plan.Read(folder), TestResult.Read(resultFile), Difference.Read(expectedFile), only);
        foreach (var problem in verdict.Problems) Console.WriteLine(problem);
        Console.WriteLine(verdict.Summary);
        return verdict.Problems.Count == 0 ? 0 : 1;
    default:
        Console.Error.WriteLine("This program is a part of tests/compatibility/programs/run.sh.");
        return 2;
}
