namespace RaftAkka.ReleasedPrograms;

internal enum Fate
{
    /// <summary>A test of the public API, which must have a result.</summary>
    Runs,

    /// <summary>A test of the public API that no longer compiles, or whose helpers do not.</summary>
    Unbuilt,

    /// <summary>The test names an internal type or member of its release, so it does not count.</summary>
    Internal,
}

internal sealed record PlannedTest(string Name, Fate Fate, string Reason);

/// <summary>The file that says what becomes of each test method of a project, and why.</summary>
internal static class Plan
{
    public static void Write(string folder, IEnumerable<PlannedTest> tests) =>
        File.WriteAllLines(FileIn(folder), tests.Select(test => $"{test.Fate}\t{test.Name}\t{test.Reason}"));

    public static IEnumerable<PlannedTest> Read(string folder) =>
        from line in File.ReadLines(FileIn(folder))
        let fields = line.Split('\t')
        select new PlannedTest(fields[1], Enum.Parse<Fate>(fields[0]), fields[2]);

    private static string FileIn(string folder) => Path.Combine(folder, "plan.txt");
}
