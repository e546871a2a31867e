using RaftAkka.Memory;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Storage;
using RaftAkka.Tool;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommands of <c>raftakka-journal</c>.</summary>
internal static class JournalProgram
{
    public const string Name = JournalAdvice.Tool;

    public static CommandLine Make(ToolConsole console, CancellationToken stop) =>
        Make(console, useMembers: null, stop);

    /// <param name="console">The tool's standard input, output and error streams.</param>
    /// <param name="useMembers">Replaces the servers in a test of the member subcommands.</param>
    /// <param name="stop">Canceled when the process gets a signal.</param>
    public static CommandLine Make(ToolConsole console, UseMembers? useMembers, CancellationToken stop)
    {
        var purge = new AutomaticPurge();
        var machine = new NodeMachine(() => new JournalMachine(), JournalDefaults.Raft)
        {
            OnEvent = (server, message) =>
            {
                EmbeddedAddress.OnNodeEvent(server, message);
                purge.OnNodeEvent(server, message);
            },
            Memory = JournalMemory.Share,
            CheckDirectory = (file, directory) => NearbyJournals.Check(file, directory, intended: []),
        };
        var node = NodeVerb.Make(new NodeRunner(console, stop) { Machine = machine }.RunAsync, Name);
        node.Options.Single(option => option.Name == "--etcd").Hidden = true;
        var (read, groups) = (new ReadVerbs(console), new GroupVerbs(console));
        var states = new StateVerbs(console);
        return new CommandLine(
            console,
            Name,
            "Manages the servers, backups and events of an Akka.Persistence journal, or of an application "
                + "that uses WithRaftCluster.",
            [
                node, groups.Init(), groups.Status(), .. groups.Members(useMembers),
                states.Snapshot(), states.Verify(), states.Repair(), groups.Page(),
                CheckVerb.Make(console, machine, Name), DirectoryVerbs.Inspect(console),
                groups.Backup(), BackupsVerbs.Make(console, Name, machine, groups.TakeBackups()),
                new RestoreVerb(console).Make(), DirectoryVerbs.Recover(console),
                read.Ids(), read.Events(), read.Snapshots(), read.LastOffset(), ReminderVerb.Make(console),
                new MessageVerbs(console).Make(),
                new ProjectionVerbs(console).Make(), new ViewVerbs(console).Make(),
                new CatalogVerbs(console).Make(),
                EraseVerbs.Erase(console), EraseVerbs.Purge(console),
                CopyVerbs.Export(console), CopyVerbs.Import(console),
                SecretVerb.Make(console, Name), CertificateVerbs.Make(console, Name),
            ],
            [$"{Name} node hocon/node1.conf", $"{Name} events --seed 127.0.0.1:4051 account-7"])
        {
            Reword = JournalAdvice.In,
        };
    }
}
