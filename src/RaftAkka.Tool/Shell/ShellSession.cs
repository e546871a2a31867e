using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Shell;

/// <summary>Reads and runs lines one after another, until the end of the input or <c>exit</c>.</summary>
internal sealed class ShellSession(ILineSource lines, ShellCommands commands, ToolConsole console)
{
    /// <summary>Runs the session.</summary>
    /// <returns>The status of the first line that failed, or 0.</returns>
    /// <exception cref="OperationCanceledException">The session was cancelled.</exception>
    public async Task<int> RunAsync(CancellationToken stop)
    {
        var first = ExitCode.Done;
        while (await lines.NextAsync(stop) is { } line)
        {
            var (words, error) = ShellLine.Split(line);
            if (error is not null)
            {
                console.Error.WriteLine($"{error}: the line was not run");
                if (first == ExitCode.Done) first = ExitCode.Usage;
                continue;
            }
            if (words.Count == 0) continue;
            if (words[0] is "exit" or "quit") break;

            var status = await RunLineAsync(words, stop);
            if (first == ExitCode.Done) first = status;
        }
        return first;
    }

    private async Task<int> RunLineAsync(IReadOnlyList<string> words, CancellationToken stop)
    {
        try
        {
            return await commands.RunAsync(words, stop);
        }
        catch (Exception exception) when (exception is not BrokenPipeException && Failures.Explain(exception) is { } failure)
        {
            console.Error.WriteLine(ArgumentRules.Printable(failure.Message, words));
            return failure.ExitCode;
        }
    }
}
