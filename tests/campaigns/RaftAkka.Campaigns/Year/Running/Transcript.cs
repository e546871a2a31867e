using System.Diagnostics;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns.Year.Running;

/// <summary>The run cannot go on: a command has failed, or something awaited has not happened.</summary>
internal sealed class StepFailedException(string message) : Exception(message);

/// <summary>Runs commands and waits, and prints what it typed and what it saw.</summary>
internal static class Transcript
{
    private const int LinesMax = 12;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static void Say(string text)
    {
        var shortened = text.Replace($"{Environment.CurrentDirectory}/", "", StringComparison.Ordinal);
        Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss.f} {shortened}");
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> TypeAsync(params string[] command)
    {
        Say($"$ {string.Join(' ', command)}");
        var result = await RunAsync(command);
        var lines = (result.Out + result.Error).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var line in result.Status == 0 ? lines.Take(LinesMax) : lines) Say($"    {line}");
        return result.Status == 0
            ? result.Out
            : throw new StepFailedException($"{command[0]} has ended with the status {result.Status}.");
    }

    /// <summary>Runs a command, and prints nothing.</summary>
    public static Task<Ended> RunAsync(params string[] command) =>
        ChildProcess.RunAsync(new(command), 2 * Patience);

    public static Task UntilAsync(string fact, Func<bool> holds) =>
        UntilAsync(fact, () => Task.FromResult(holds()));

    public static async Task UntilAsync(string fact, Func<Task<bool>> holds)
    {
        var clock = Stopwatch.StartNew();
        while (!await holds())
        {
            if (clock.Elapsed > Patience)
                throw new StepFailedException($"Waited {Patience.TotalSeconds} s in vain until {fact}.");
            await Task.Delay(250);
        }

        Say($"{fact} ({clock.Elapsed.TotalSeconds:0.0} s)");
    }
}
