using System.Diagnostics;
using System.Reflection;

namespace RaftAkka.Testing;

/// <summary>
/// The published <c>raftakka</c>, as operators run it. It is compiled ahead of time, so a node starts in half the time that the
/// build's executable takes.
/// </summary>
internal static class PublishedTool
{
    private static readonly Lazy<Task<string>> Published = new(PublishAsync);

    /// <summary>The path of the executable. The first call publishes it, unless the variable <c>RAFTAKKA</c> names one.</summary>
    /// <exception cref="InvalidOperationException"><c>dotnet publish</c> failed; the message has its output.</exception>
    public static Task<string> PathAsync() => Published.Value;

    private static async Task<string> PublishAsync()
    {
        if (Environment.GetEnvironmentVariable("RAFTAKKA") is { Length: > 0 } given) return given;

        var project = typeof(PublishedTool).Assembly
            .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "ToolProject").Value!;
        var directory = Path.Combine(AppContext.BaseDirectory, "published");
        Console.Error.WriteLine("dotnet publish: the nodes' executable");
        var start = new ProcessStartInfo(
            "dotnet",
            [
                "publish", project, "-c", "Release", "-o", directory, "-v", "quiet", "-nologo", "-nodeReuse:false",
                "-p:RunAnalyzers=false",   // The build has run them.
            ])
        {
            RedirectStandardOutput = true,
        };

        // 'dotnet test' sets variables that lead another MSBuild astray.
        foreach (var name in start.Environment.Keys.Where(IsOfBuild).ToList()) start.Environment.Remove(name);

        using var publish = Process.Start(start)!;
        var said = await publish.StandardOutput.ReadToEndAsync();
        await publish.WaitForExitAsync();
        return publish.ExitCode == 0
            ? Path.Combine(directory, OperatingSystem.IsWindows() ? "raftakka.exe" : "raftakka")
            : throw new InvalidOperationException($"dotnet publish {project} failed:{Environment.NewLine}{said}");
    }

    private static bool IsOfBuild(string name) =>
        name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase) || name.StartsWith("VSTEST", StringComparison.Ordinal);
}
