using System.Diagnostics;

namespace RaftAkka.Persistence.Benchmarks.Serving;

/// <summary>The CPU time of processes and their children since its creation, in % of a core.</summary>
internal sealed class CpuShare(int[] processes)
{
    private const string CompilerThread = ".NET Tiered JIT";

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly double _all = processes.Sum(SecondsOfTree);
    private readonly Dictionary<string, double> _compilers = SecondsOfCompilers(processes);

    public double All => Percent(processes.Sum(SecondsOfTree) - _all);

    /// <summary>The part of .NET's background compiler. It misses a thread that has ended.</summary>
    public double Compiler => Percent(
        SecondsOfCompilers(processes).Sum(thread => thread.Value - _compilers.GetValueOrDefault(thread.Key)));

    // Fields 14 to 17 are its own user and system time, and those of its ended children, in units of 10 ms.
    private static double SecondsOfTree(int process) =>
        (Words($"/proc/{process}/stat").Skip(13).Take(4).Sum(long.Parse) / 100.0)
        + Words($"/proc/{process}/task/{process}/children").Select(int.Parse).Sum(SecondsOfTree);

    private static Dictionary<string, double> SecondsOfCompilers(int[] processes) => processes
        .SelectMany(process => Directory.GetDirectories($"/proc/{process}/task"))
        .Where(thread => string.Join(' ', Words($"{thread}/comm")) == CompilerThread)
        .ToDictionary(thread => thread, thread => Words($"{thread}/schedstat").Take(1).Sum(long.Parse) / 1e9);

    /// <summary>The words of a file in /proc; none for a process or thread that has just ended.</summary>
    public static string[] Words(string file)
    {
        try
        {
            return File.ReadAllText(file).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
        }
        catch (IOException)
        {
            return [];
        }
    }

    private double Percent(double seconds) => 100 * seconds / _clock.Elapsed.TotalSeconds;
}
