using System.CommandLine;
using System.Text;
using RaftAkka.Persistence.Server;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Up;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>Runs both tools in this process.</summary>
internal static class BothTools
{
    public const string Store = "raftakka";
    public const string Journal = JournalProgram.Name;

    /// <summary>The value of the option <c>--timeout</c>.</summary>
    public static readonly string Timeout = $"{Patience.Limit.TotalSeconds}s";

    public static readonly Services NoServices = new(null!, null!, null!, null!);

    public static CommandLine Make(
        string program, ToolConsole console, Services services, CancellationToken stop) =>
        program == Journal
            ? JournalProgram.Make(console, MembersOf(services, console), stop)
            : new CommandLine(console, services);

    public static RootCommand Tree(string program) =>
        Make(program, new ToolConsole(Stream.Null, Stream.Null, Stream.Null), NoServices, default).Root;

    /// <param name="words">The program's name, and its arguments.</param>
    /// <param name="onOutput">Runs after each write to either stream, but not for a server's log.</param>
    /// <param name="cluster">Stands in for the cluster that the arguments name; null for none.</param>
    /// <param name="stop">Stands for Ctrl-C.</param>
    public static async Task<Called> RunAsync(
        IReadOnlyList<string> words, Action? onOutput = null, IClusterCommands? cluster = null,
        CancellationToken stop = default)
    {
        using var output = new WatchedStream(onOutput);
        using var error = new WatchedStream(words[1] == "node" ? null : onOutput);
        var console = new ToolConsole(Stream.Null, output, error);
        var services = new Services(
            target =>
                cluster is null ? RaftCommands.ConnectAsync(target, console.Warn) : Task.FromResult(cluster),
            new NodeRunner(console, stop).RunAsync, WriteFilesAsync,
            arguments => new BenchRunner(console).RunAsync(Shortened(arguments)));
        var line = Make(words[0], console, services, stop);

        var status = await Task.Run(() => line.RunAsync([.. words.Skip(1)], stop), CancellationToken.None);

        return new Called(status, output.ToArray(), Encoding.UTF8.GetString(error.ToArray()));
    }

    /// <summary>Runs a command that prepares a test.</summary>
    public static async Task PrepareAsync(params string[] words)
    {
        var called = await RunAsync(words);
        Assert.True(called.Status == 0, $"{string.Join(' ', words)}: {called.Error}");
    }

    private static UseMembers MembersOf(Services services, ToolConsole console) =>
        async (target, isJson, verb, _) =>
        {
            await using var cluster = await services.Connect(target);
            return await verb(new GroupMembers([new(new("raft"), cluster)], journal: null, isJson, console));
        };

    // The servers of 'up' are processes, which UpTests starts from such files.
    private static async Task<int> WriteFilesAsync(UpArguments arguments)
    {
        using var directory = await UpDirectory.OpenAsync(arguments, TimeSpan.Zero, CancellationToken.None);
        Assert.Equal(arguments.Nodes ?? 3, directory.Ids.Count);
        return 0;
    }

    private static BenchArguments Shortened(BenchArguments arguments) => arguments with
    {
        Settings = arguments.Settings with
        {
            WarmUp = arguments.Settings.WarmUp / 1000,
            Duration = arguments.Settings.Duration / 1000,
            Keys = arguments.Settings.Keys / 100,
        },
    };

    private sealed class WatchedStream(Action? onWrite) : MemoryStream
    {
        // The other overloads of a derived stream end here.
        public override void Write(byte[] buffer, int offset, int count)
        {
            base.Write(buffer, offset, count);
            if (count > 0) onWrite?.Invoke();
        }
    }
}
