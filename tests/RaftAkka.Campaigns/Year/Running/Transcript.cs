using System.Diagnostics;

namespace RaftAkka.Campaigns.Year.Running;

/// <summary>The run cannot go on: a command has failed, or something awaited has not happened.</summary>
internal sealed class StepFailedException(string message) : Exception(message);

internal sealed record TypedCommand(int Status, string Output, string Errors);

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
        var lines = (result.Output + result.Errors).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var line in result.Status == 0 ? lines.Take(LinesMax) : lines) Say($"    {line}");
        return result.Status == 0
            ? result.Output
            : throw new StepFailedException($"{command[0]} has ended with the status {result.Status}.");
    }

    /// <summary>Runs a command, and prints nothing.</summary>
    public static async Task<TypedCommand> RunAsync(params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        using var timeout = new CancellationTokenSource(2 * Patience);
        using var kill = timeout.Token.Register(process.Kill);
        await process.WaitForExitAsync();
        return new(process.ExitCode, await output, await errors);
    }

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
