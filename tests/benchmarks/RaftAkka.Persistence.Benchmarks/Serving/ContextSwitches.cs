using System.Globalization;

namespace RaftAkka.Persistence.Benchmarks.Serving;

/// <summary>How often the threads of processes and their children have slept since its creation.</summary>
internal sealed class ContextSwitches(int[] processes)
{
    private readonly Dictionary<string, long> _before = processes.SelectMany(OfTree).ToDictionary();

    /// <summary>It misses a thread that has ended.</summary>
    public long Voluntary =>
        processes.SelectMany(OfTree).Sum(thread => thread.Count - _before.GetValueOrDefault(thread.Folder));

    private static IEnumerable<(string Folder, long Count)> OfTree(int process) => ThreadsOf(process)
        .SelectMany(thread => CpuShare.Words($"{thread}/status")
            .Select(word => word.Split('\t'))
            .Where(field => field[0] == "voluntary_ctxt_switches:")
            .Select(field => (thread, long.Parse(field[1], CultureInfo.InvariantCulture))))
        .Concat(CpuShare.Words($"/proc/{process}/task/{process}/children")
            .Select(int.Parse).SelectMany(OfTree));

    private static string[] ThreadsOf(int process)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{process}/task");
        }
        catch (IOException)
        {
            return [];   // The process has just ended.
        }
    }
}
