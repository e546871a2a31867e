using RaftAkka.Hosting.Systems;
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
            OnEvent = EmbeddedAddress.OnNodeEvent,
            Memory = JournalMemory.Share,
            CheckDirectory = (file, directory) => NearbyJournals.Check(file, directory, intended: []),
        };
        var node = NodeVerb.Make(new NodeRunner(console, stop) { Machine = machine }.RunAsync, Name);
        node.Options.Single(option => option.Name == "--etcd").Hidden = true;
        var read = new ReadVerbs(console);
        return new CommandLine(
            console,
            Name,
            "Runs a server of a journal for Akka.Persistence, and works with its events. Administer its "
                + "cluster with raftakka.",
            [
                node, InitVerb.Make(console, Name, ClientVerb.Cluster),
                CheckVerb.Make(console, machine, Name), BackupsVerbs.Make(console, Name, machine),
                read.Ids(), read.Events(), read.Snapshots(), read.LastOffset(), ReminderVerb.Make(console),
                new ProjectionVerbs(console).Make(), new ViewVerbs(console).Make(),
                EraseVerbs.Erase(console), EraseVerbs.Purge(console),
                CopyVerbs.Export(console), CopyVerbs.Import(console),
            ],
            [$"{Name} node hocon/node1.conf", $"{Name} events --seed 127.0.0.1:4051 account-7"]);
    }
}
