namespace RaftAkka.Testing.Harness;

/// <summary>The programs on the <c>PATH</c>.</summary>
internal static class SearchPath
{
    public static bool Has(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));
}
