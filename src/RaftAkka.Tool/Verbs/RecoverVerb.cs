using System.CommandLine;
using RaftAkka.Operations;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verb <c>recover</c>: makes a survivor a cluster of its own, or ends a doubt.</summary>
internal static class RecoverVerb
{
    public static Verb Make(ToolConsole console)
    {
        var data = new Option<string>("--data")
        {
            Description = "The survivor's data directory.",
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
            Description = "For an election that waits: keep all members, and only let this server's doubtful log "
                + "count again.",
        };
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        var verb = new Verb(
            "recover",
            "Only for a cluster that has permanently lost a majority of its servers: turns one surviving server "
                + "into a cluster of its own. Writes that the lost servers acknowledged and that this server does "
                + "not have are lost. So choose the server with the highest last index ('raftakka inspect'), and "
                + "copy its directory first. The command shows the consequences and asks for confirmation before it "
                + "changes anything. Then start the server, and add others with new ids and empty data directories. "
                + "The lost servers count as removed, and are told so if they come back. If a majority may still "
                + "come back, wait for it instead. Exit status 0: done; 1: the data is damaged, or a disk error; 2: "
                + "wrong usage, or not confirmed, and nothing was changed.",
            "raftakka recover --data /var/lib/raft/n3",
            "raftakka recover --data /var/lib/raft/n3 --address 192.0.2.13:4051 --yes",
            "raftakka recover --data /var/lib/raft/n2 --end-doubt")
        {
            data, address, endDoubt, yes,
        };
        verb.SetAction(result =>
        {
            var directory = result.GetRequiredValue(data);
            if (result.GetValue(endDoubt))
                return result.GetValue(address) is { Length: > 0 }
                    ? throw ToolException.Usage("--end-doubt changes no address: leave out --address.")
                    : EndDoubt(console, directory, isConfirmed: result.GetValue(yes));

            var report = DataDirectory.Inspect(directory);
            var plan = LostQuorum.Plan(report, result.GetValue(address)?.SingleOrDefault(), DateTimeOffset.UtcNow);
            console.Error.WriteLine(Announcement(directory, plan));
            if (InspectionText.LastOffset(report) is { } offset)
                console.Error.WriteLine($"The journal has the {offset}.");
            if (!result.GetValue(yes)) Confirm(console);

            LostQuorum.Run(directory, plan);
            console.Error.WriteLine(
                $"ok, {plan.Identity.Server} is now a cluster of its own: start it, and add other servers with "
                    + "'raftakka member add'");
            return ExitCode.Done;
        });
        return verb;
    }

    private static int EndDoubt(ToolConsole console, string directory, bool isConfirmed)
    {
        var plan = DoubtfulLog.Plan(DataDirectory.Inspect(directory));
        var server = plan.Identity.Server;
        console.Error.WriteLine($"""
            {directory} contains the data of server {server} of cluster {plan.Identity.Cluster}, last entry {plan.Last}.
            Its log is doubtful: it may have lost acknowledged entries after that one, of terms up to {plan.Doubt}.
            It may also have lost entries of a later term that replaced its last ones.
            Its vote will count as if it had lost none. The members stay the same.
            Acknowledged writes that only absent voters still have are then LOST. It cannot tell whether there are any.
            If the absent voters may still come back, start them instead.
            """);
        if (!isConfirmed) Confirm(console);

        DoubtfulLog.Run(directory, plan);
        console.Error.WriteLine($"ok, the log of {server} is no longer doubtful: start it");
        return ExitCode.Done;
    }

    private static string Announcement(string directory, LostQuorumPlan plan)
    {
        var gone = plan.Gone.Count == 0 ? "all other servers" : string.Join(", ", plan.Gone);
        return $"""
            {directory} contains the data of server {plan.Identity.Server} of cluster {plan.Identity.Cluster}, last entry {plan.Last}.
            It becomes the only server of that cluster, at {plan.Members.Members[0].Address}. Removed permanently: {gone}.
            Acknowledged writes that this server does not have are LOST. It cannot tell which writes those are.
            Entries of this server that were not committed yet take effect now.
            At the next start, a key-value store's revision jumps ahead, so that its fencing tokens do not repeat, and watches end.
            A journal's offsets jump likewise, and readers and writers that know of lost events fail.
            """;
    }

    private static void Confirm(ToolConsole console)
    {
        if (!console.InIsTerminal)
            throw ToolException.Usage("Nothing was changed: there is no terminal for the confirmation. Use --yes to confirm.");

        console.Error.Write("Type 'yes' to continue: ");
        if (Console.ReadLine() != "yes") throw ToolException.Usage("Nothing was changed.");
    }
}
