using System.Text;
using RaftAkka.Persistence.Server;
using RaftAkka.Tool;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>Runs the two tools in this process, checks the exit status, and returns all output.</summary>
internal static class Tools
{
    /// <summary>Only for the verbs that work on files.</summary>
    public static Task<string> RaftAkkaAsync(params string[] arguments) =>
        RunAsync(console => new CommandLine(console, new Services(null!, null!, null!, null!)), arguments);

    public static Task<string> JournalAsync(params string[] arguments) =>
        RunAsync(console => JournalProgram.Make(console, CancellationToken.None), arguments);

    private static async Task<string> RunAsync(Func<ToolConsole, CommandLine> program, string[] arguments)
    {
        using MemoryStream output = new(), error = new();
        var status = await Task.Run(() => program(new ToolConsole(Stream.Null, output, error))
            .RunAsync(arguments)).WaitAsync(Patience.Limit);

        var text = Encoding.UTF8.GetString([.. output.ToArray(), .. error.ToArray()]);
        Assert.True(status == 0, $"'{string.Join(' ', arguments)}' ended with {status}: {text}");
        return text;
    }
}
