using System.Reflection;

// Each test has processes of its own. While one test waits for an election or a timeout, a second one uses the cores.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]

namespace RaftAkka.Processes.Support;

/// <summary>What the build tells the tests.</summary>
internal static class Built
{
    /// <summary>The executable of this build, unless the variable RAFTAKKA names another.</summary>
    public static string Executable { get; } =
        Environment.GetEnvironmentVariable("RAFTAKKA") is { Length: > 0 } given
            ? given
            : Path.Combine(Told("Tool"), OperatingSystem.IsWindows() ? "raftakka.exe" : "raftakka");

    /// <summary>Whether the variable RAFTAKKA names the native executable.</summary>
    public static bool IsNative =>
        !File.Exists(Path.Combine(Path.GetDirectoryName(Executable)!, "RaftAkka.Tool.dll"));

    public static string Hocon { get; } = Told("Hocon");

    private static string Told(string key) => typeof(Built).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == key).Value!;
}
