using RaftAkka.Dispatch;
using RaftAkka.Platform;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Tool;

/// <summary>A program that is <c>raftakka node</c> with another state machine.</summary>
internal static class NodeProgram
{
    /// <summary>
    /// Lets socket completions run on the thread that notices them, instead of waking up another thread. With
    /// one write in flight, this saves a third of the nodes' CPU time. .NET reads the variable when it
    /// creates the first socket. A value that is already set is kept.
    /// </summary>
    public static void CompleteSocketsInline()
    {
        const string Variable = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
        if (Environment.GetEnvironmentVariable(Variable) is null)
            Environment.SetEnvironmentVariable(Variable, "1");
    }

    /// <returns>The exit status.</returns>
    public static async Task<int> RunAsync(
        string name, string description, NodeMachine machine, string[] args)
    {
        CompleteSocketsInline();
        SpareThreads.StartInOwnProcess();
        UnixSignals.IgnoreFileSize();
        using var signals = new StopSignals();
        var console = ToolConsole.OfProcess();
        var verb = NodeVerb.Make(new NodeRunner(console, signals.Token) { Machine = machine }.RunAsync, name);
        verb.Options.Single(option => option.Name == "--etcd").Hidden = true;
        return await new CommandLine(console, name, description, verb, $"{name} node n1.conf")
            .RunAsync(args, signals.Token);
    }
}
