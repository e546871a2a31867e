using System.Reflection;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Testing;

/// <summary>
/// The published <c>raftakka</c>, as operators run it. It is compiled ahead of time, so a node starts in half the time that the
/// build's executable takes.
/// </summary>
internal static class PublishedTool
{
    private static readonly Lazy<Task<string>> Published =
        new(() => PublishAsync("RaftAkka.Tool", "raftakka", "RAFTAKKA"));

    /// <summary>The path of the executable. The first call publishes it, unless the variable <c>RAFTAKKA</c> names one.</summary>
    /// <exception cref="InvalidOperationException"><c>dotnet publish</c> failed; the message has its output.</exception>
    public static Task<string> PathAsync() => Published.Value;

    /// <summary>Publishes a project in <c>src</c> and returns its executable, unless a variable names one.</summary>
    public static async Task<string> PublishAsync(string source, string executable, string variable)
    {
        if (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } given) return given;

        var tool = typeof(PublishedTool).Assembly
            .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "ToolProject").Value!;
        var project = Path.Combine(Path.GetDirectoryName(tool)!, source);
        var directory = Path.Combine(AppContext.BaseDirectory, "published");
        Console.Error.WriteLine("dotnet publish: the nodes' executable");
        var publish = new Launch(
            "dotnet", "publish", project, "-c", "Release", "-o", directory, "-v", "quiet", "-nologo",
            "-nodeReuse:false", "-p:RunAnalyzers=false");   // The build has run them.
        var (status, said, _) =
            await ChildProcess.RunAsync(publish with { ShowsErrors = true }, Timeout.InfiniteTimeSpan);
        return status == 0
            ? Path.Combine(directory, OperatingSystem.IsWindows() ? $"{executable}.exe" : executable)
            : throw new InvalidOperationException(
                $"dotnet publish {project} failed:{Environment.NewLine}{said}"
                + $"It needs NuGet's ahead-of-time compiler. To run another executable, put its path in {variable}.");
    }
}
