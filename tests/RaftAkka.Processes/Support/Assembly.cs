using System.Reflection;

// Each test has processes of its own. While one test waits for an election or a timeout, a second one uses the cores.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]

namespace RaftAkka.Processes.Support;

/// <summary>What the build tells the tests.</summary>
internal static class Built
{
    /// <summary>The executable, published as the manual says. If that fails, so do the tests.</summary>
    public static string Executable => PublishedTool.PathAsync().GetAwaiter().GetResult();

    /// <summary>Whether the variable RAFTAKKA names the native executable.</summary>
    public static bool IsNative =>
        !File.Exists(Path.Combine(Path.GetDirectoryName(Executable)!, "RaftAkka.Tool.dll"));

    public static string Hocon { get; } = typeof(Built).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "Hocon").Value!;
}
