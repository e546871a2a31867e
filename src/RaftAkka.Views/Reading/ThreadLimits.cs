using System.Globalization;

namespace RaftAkka.Views.Reading;

/// <summary>Reads Linux's limits on threads. .NET ends a process whose pool cannot start a thread.</summary>
/// <param name="root">The folder that has <c>proc</c> and <c>sys</c>.</param>
internal sealed class ThreadLimits(string root)
{
    private const string UserLimit = "Max processes";
    private const string OwnThreads = "Threads:";

    /// <summary>How many more threads the process may start; null if no limit is visible.</summary>
    public long? Free() => Lines("proc/self/cgroup").SelectMany(GroupsOf)
        .Select(group => Number($"{group}/pids.max") - Number($"{group}/pids.current"))
        .Append(Number("proc/self/limits", UserLimit) - Number("proc/self/status", OwnThreads))
        .Min();

    // A line is "0::/path" in version 2, and "8:pids:/path" in version 1. Each parent's limit holds too.
    private static IEnumerable<string> GroupsOf(string line)
    {
        if (line.Split(':', 3) is not [_, ("" or "pids") and var controller, var path]) yield break;

        for (var group = path; group is not null; group = Path.GetDirectoryName(group))
            yield return $"sys/fs/cgroup/{controller}{group}";
    }

    // Null also for "max" and "unlimited".
    private long? Number(string file, string label = "")
    {
        var line = Array.Find(Lines(file), line => line.StartsWith(label, StringComparison.Ordinal));
        var word = line?[label.Length..].TrimStart().Split(' ')[0];
        return long.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private string[] Lines(string file)
    {
        try
        {
            return File.ReadAllLines(Path.Combine(root, file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
