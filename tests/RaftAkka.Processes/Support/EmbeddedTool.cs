using System.Text;
using RaftAkka.Tool;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Processes.Support;

/// <summary>
/// Runs the verbs for clients in this process, each with an actor system of its own. That saves the start of
/// a process, which takes most of a second. Use <see cref="RunningTool"/> where the process itself matters:
/// its signals, streams, environment or end. <c>DocumentedCommandsTests</c> runs the verbs as processes.
/// The default of <c>--timeout</c> is <see cref="Patience.Limit"/>.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
internal static class EmbeddedTool
{
    public static async Task<Ended> RunAsync(params IReadOnlyList<string> arguments)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        var console = new ToolConsole(Stream.Null, output, error);
        var services = new Services(
            target => RaftCommands.ConnectAsync(target with { Timeout = target.Timeout ?? Patience.Limit }, console.Warn),
            _ => throw new NotSupportedException(), _ => throw new NotSupportedException(),
            new BenchRunner(console).RunAsync);

        var status = await new CommandLine(console, services).RunAsync(arguments);

        return new Ended(status, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(error.ToArray()));
    }
}
