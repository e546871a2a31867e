using System.Globalization;

namespace RaftAkka.Persistence.Benchmarks.Serving;

/// <summary>The resident memory of processes and their children. A shared page counts once (PSS).</summary>
internal static class ProcessMemory
{
    public static double MegabytesOf(IEnumerable<int> processes) => processes.Sum(process =>
        (1024e-6 * CpuShare.Words($"/proc/{process}/smaps_rollup").SkipWhile(word => word != "Pss:")
            .Skip(1).Take(1).Sum(word => long.Parse(word, CultureInfo.InvariantCulture)))
        + MegabytesOf(CpuShare.Words($"/proc/{process}/task/{process}/children").Select(int.Parse)));
}
