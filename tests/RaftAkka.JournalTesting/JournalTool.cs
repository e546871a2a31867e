using System.Text;
using RaftAkka.Persistence.Server;
using RaftAkka.Tool;
using RaftAkka.Tool.Output;

namespace RaftAkka.JournalTesting;

/// <summary>Runs raftakka-journal in this process.</summary>
/// <param name="target">The options that name the journal.</param>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class JournalTool(params string[] target)
{
    public Func<ToolConsole, CancellationToken, CommandLine> Program { get; init; } = JournalProgram.Make;

    /// <summary>Gets the output so far, and says whether its reader has gone.</summary>
    public Func<string, bool> IsPipeBroken { get; init; } = _ => false;

    public bool IsTerminal { get; init; }

    /// <summary>What the user types. Null if standard input is no terminal.</summary>
    public string? Typed { get; init; }

    public CancellationToken Stop { get; init; }

    /// <summary>Whether a verb without a timeout of its own gets <see cref="Patience.Limit"/>.</summary>
    public bool IsPatient { get; init; }

    public static JournalTool Patient(params string[] target) => new(target) { IsPatient = true };

    public async Task<(int Status, string Out, string Error)> RunAsync(params string[] arguments)
    {
        if (IsPatient && !arguments.Contains("--timeout"))
            arguments = [.. arguments, "--timeout", $"{Patience.Limit.TotalSeconds}s"];
        using MemoryStream output = new(), error = new();
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(Typed ?? ""));
        var console = new ToolConsole(input, output, error)
        {
            InIsTerminal = Typed is not null,
            OutIsTerminal = IsTerminal,
            OutIsBrokenPipe = () => IsPipeBroken(Text(output)),
        };
        var status = await Task.Run(() => Program(console, Stop).RunAsync([.. arguments, .. target], Stop))
            .WaitAsync(Patience.Limit);
        return (status, Text(output), Text(error));
    }

    public async Task<string[]> LinesAsync(params string[] arguments)
    {
        var (status, output, error) = await RunAsync(arguments);
        Assert.True(status == 0, $"{status}: {error}");
        return output.Split('\n')[..^1];
    }

    public async Task FailsAsync(int expected, string message, params string[] arguments)
    {
        var (status, _, error) = await RunAsync(arguments);
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.Equal(expected, status);
    }

    private static string Text(MemoryStream stream) => Encoding.UTF8.GetString(stream.ToArray());
}
