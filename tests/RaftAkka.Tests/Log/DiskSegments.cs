using RaftAkka.Log;

namespace RaftAkka.Tests.Log;

internal static class DiskSegments
{
    /// <summary>The names of a log's files, without its control file.</summary>
    public static IReadOnlyList<string> Segments(this IDisk disk) =>
        [.. disk.List().Where(name => name != ControlFile.Name)];
}
