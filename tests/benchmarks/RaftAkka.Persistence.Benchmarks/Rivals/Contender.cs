using System.Reflection;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>A class in <c>tests/benchmarks/rivals/Contenders</c>, in one build of that service.</summary>
/// <param name="Title">
/// As on the command line: <c>NAME</c>, <c>NAME+secret</c> for TLS, or <c>NAME=FOLDER</c> for another build.
/// </param>
internal sealed record Contender(string Title)
{
    public string Name => Title.Split('=')[0].Replace("+secret", "", StringComparison.Ordinal);

    public bool HasSecret => Title.Split('=')[0] != Name;

    public bool NeedsPostgres => Name.EndsWith("npgsql", StringComparison.OrdinalIgnoreCase);

    public string Program =>
        Path.GetFullPath(Path.Combine(Title.Split('=', 2).ElementAtOrDefault(1) ?? OwnBuild, "Rivals.dll"));

    private static string OwnBuild => typeof(Contender).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "Rivals").Value!;
}
