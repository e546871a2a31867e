using System.Reflection;

// Each test has processes of its own. While one test waits for an election or a timeout, a second one uses the cores.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]

namespace RaftAkka.Processes.Support;

/// <summary>What the build tells the tests.</summary>
internal static class Built
{
    /// <summary>
    /// The published executable. Without access to the ahead-of-time compiler, which NuGet downloads, the one of the build.
    /// </summary>
    public static string Executable { get; } = Publish() ?? Value("Executable");

    public static string Hocon { get; } = Value("Hocon");

    private static string? Publish()
    {
        try
        {
            return PublishedTool.PathAsync().GetAwaiter().GetResult();
        }
        catch (InvalidOperationException failed)
        {
            Console.Error.WriteLine(failed.Message);
            return null;
        }
    }

    private static string Value(string key) => typeof(Built).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == key).Value!;
}
