using System.Diagnostics;

namespace Wallets;

/// <summary>Tells the campaign of each run of a handler. Unlike a count, a line outlives a kill.</summary>
internal static class Runs
{
    // All processes of a machine share the clock of Stopwatch.
    public static void Report(string aggregate, string id, string input) =>
        Console.WriteLine($"run {aggregate} {id} {input} {Stopwatch.GetElapsedTime(0).Ticks}");
}
