using System.CommandLine;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verb <c>recover</c>: makes a survivor a cluster of its own, or ends a doubt.</summary>
internal static class RecoverVerb
{
    /// <summary>The verb of raftakka, which acts on one group.</summary>
    public static Verb Make(ToolConsole console) => Make(console, "raftakka", (directory, _) =>
    {
        console.Warn(GroupFolders.WarningsOfRecovery(directory));
        return [directory];
    });

    /// <param name="console">The streams.</param>
    /// <param name="program">The program's name.</param>
    /// <param name="groupsIn">Finds the directory of each group to recover, from that of --data.</param>
    public static Verb Make(
        ToolConsole console, string program, Func<string, ParseResult, IReadOnlyList<string>> groupsIn)
    {
        var data = new Option<string>("--data")
        {
            Description = "The data directory of the surviving server.",
            HelpName = "DIR",
            Required = true,
        };
        var address = new Option<string[]>("--address")
        {
            Description = "The server's address. Default: its last address in the log.",
            HelpName = "HOST:PORT",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = Parse.Addresses,
        };
        var endDoubt = new Option<bool>("--end-doubt")
        {
            Description = "Let this server vote normally again, instead of turning it into a single-server "
                + "cluster. After a crash, a server may be unsure whether it has lost the end of its log. "
                + "The cluster may then elect no leader until the absent servers are back. If those servers "
                + "are gone for good, use this option to make this server's vote count as if its log were "
                + "complete. The cluster keeps all its members. Any acknowledged writes that exist only on "
                + "the absent servers are lost.",
        };
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        var verb = new Verb(
            "recover",
            "Forces a recovery after a majority of the servers is lost for good. The command turns one "
                + "surviving server into a single-server cluster. Any acknowledged writes that this server "
                + "does not have are lost. If a majority may still come back, wait for it instead.\n\n"
                + $"Run '{program} inspect' on each survivor, and choose the one whose last entry has the "
                + "highest term. Among those with that term, choose the highest index. Copy its "
                + "directory first. The command shows the consequences and asks for confirmation before "
                + "it changes anything. Afterwards, start the server, and add other servers with new ids and "
                + "empty data directories. The recovery removes the lost servers from the cluster. If one of "
                + "them comes back, it is told that it is no longer a member.\n\n"
                + "Exit status 0: done; 1: the data is corrupt, or a disk error occurred; 2: wrong usage or "
                + "not confirmed, and nothing was changed.",
            $"{program} recover --data /var/lib/raft/n3",
            $"{program} recover --data /var/lib/raft/n3 --address 192.0.2.13:4051 --yes",
            $"{program} recover --data /var/lib/raft/n2 --end-doubt")
        {
            data, address, endDoubt, yes,
        };
        verb.SetAction(result =>
        {
            var newAddress = result.GetValue(address)?.SingleOrDefault();
            if (result.GetValue(endDoubt) && newAddress is not null)
                throw ToolException.Usage("--end-doubt changes no address: leave out --address.");

            var recovery = new Recovery(console, program, isConfirmed: result.GetValue(yes));
            var directories = groupsIn(result.GetRequiredValue(data), result);
            if (result.GetValue(endDoubt)) recovery.EndDoubt(directories);
            else recovery.Recover(directories, newAddress);
            return ExitCode.Done;
        });
        return verb;
    }
}
