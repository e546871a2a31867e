using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Storage;
using RaftAkka.Tool;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>The verbs of <c>raftakka-journal</c>.</summary>
internal static class JournalProgram
{
    public const string Name = "raftakka-journal";

    public static CommandLine Make(ToolConsole console, CancellationToken stop)
    {
        var machine = new NodeMachine(() => new JournalMachine(), JournalDefaults.Raft)
        {
            OnStarting = EmbeddedAddress.Watch,
        };
        var node = NodeVerb.Make(new NodeRunner(console, stop) { Machine = machine }.RunAsync, Name);
        node.Options.Single(option => option.Name == "--etcd").Hidden = true;
        return new CommandLine(
            console,
            Name,
            "Runs a server of a journal for Akka.Persistence, and works with its events. Administer its "
                + "cluster with raftakka.",
            [
                node,
            ],
            [$"{Name} node n1.conf"]);
    }
}
