using System.CommandLine;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>Connects to a cluster, lets a verb use its members, and returns the verb's exit status.</summary>
internal delegate Task<int> UseMembers(
    ClientTarget target, bool isJson, Func<IMemberCommands, Task<int>> verb, CancellationToken stop);

/// <summary>The verbs <c>member</c> and <c>transfer</c>, which show and change the members and the leader.</summary>
/// <param name="program">The program's name.</param>
/// <param name="use">Runs a verb.</param>
/// <param name="fallbackCluster">The default name of the cluster, in a program other than raftakka.</param>
internal sealed class MemberVerbs(string program, UseMembers use, ClusterId? fallbackCluster = null)
{
    private const string Statuses =
        " Exit status 0: done; 1: refused, with the reason; 2: wrong usage; 3: outcome unknown, or no quorum "
            + "within the timeout; 4: not permitted. It is safe to run the command again.";

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The verbs of raftakka, which act on one group.</summary>
    public static MemberVerbs OfOneGroup(ToolConsole console, Services services) =>
        new("raftakka", async (target, isJson, verb, stop) =>
        {
            await using var cluster = await services.Connect(target);
            var status = await verb(new MemberCommands(cluster, ClientOptions.Results(isJson, console), console));
            if (target.Group is null) await WarnOfOtherGroupAsync(cluster, console, stop);
            return status;
        });

    public Verb Member()
    {
        return new Verb(
            "member",
            "Shows or changes the members of a cluster while it serves clients. Make one change at a time. "
                + "Once the command has succeeded, the change is in effect, and a change of leader cannot "
                + "undo it.",
            $"{program} member list --config hocon/client.conf",
            $"{program} member add --config hocon/client.conf n6 192.0.2.6:4051",
            $"{program} member remove --config hocon/client.conf n1")
        {
            List(), Add(), Remove(), Promote(), Update(),
        };
    }

    public Verb Transfer()
    {
        var id = new Argument<ServerId?>("ID")
        {
            Description = "The id of the next leader. By default, the current leader chooses a server by its "
                + "priority and by how up to date its log is.",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = Parse.ServerId,
        };
        return WithAction(
            new Verb("transfer", "Transfers leadership without an outage. Clients' commands wait during the "
                + "transfer. If the chosen server is down, the current leader gives up the transfer and "
                + "remains the leader. The leader also gives up if the chosen server is still replaying the "
                + "log, and makes no progress for 5 s." + Statuses,
                $"{program} transfer --seed 127.0.0.1:4051 n2", $"{program} transfer --config hocon/client.conf")
            {
                id,
            },
            (commands, result, stop) => commands.TransferAsync(result.GetValue(id), stop));
    }

    private static async Task WarnOfOtherGroupAsync(IClusterCommands cluster, ToolConsole console, CancellationToken stop)
    {
        try
        {
            var anyAnswer = new StatusCall(RaftCommands.DefaultStatusTimeout) { Until = _ => true };
            console.Warn(GroupFolders.WarningsOfMembers(await cluster.ObserveAsync(anyAnswer, stop)));
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException)
        {
            // The verb has done its work.
        }
    }

    private Verb List() => WithAction(
        new Verb("list", "Lists the members and their replication progress, as reported by the "
            + "leader." + Statuses,
            $"{program} member list --seed 127.0.0.1:4051", $"{program} member list --config hocon/client.conf --json"),
        (commands, _, stop) => commands.ListAsync(stop));

    private Verb Add()
    {
        var (id, address) = (Id("The server's id. No other server of this cluster may ever have used it."), Address());
        var replica = new Option<bool>("--replica")
        {
            Description = "Add the server as a replica, which receives all log entries and answers reads, "
                + "but never votes.",
        };
        var noWait = new Option<bool>("--no-wait") { Description = "Do not wait until the server is a voter." };
        return WithAction(
            new Verb("add", "Adds a server. Start the new server with raft.join = on, either before or after "
                + "you run this command. The server does not count towards a majority until it has received "
                + "the snapshot and the log. It then becomes a voter automatically. The command waits up to "
                + "a minute for the server to become a voter, unless you set another limit with "
                + "--timeout." + Statuses,
                $"{program} member add --seed 127.0.0.1:4051 n6 192.0.2.6:4051",
                $"{program} member add --config hocon/client.conf --replica reports 192.0.2.9:4051")
            {
                id, address, replica, noWait,
            },
            (commands, result, stop) => commands.AddAsync(
                result.GetRequiredValue(id)!.Value, result.GetRequiredValue(address)[0], result.GetValue(replica),
                result.GetValue(noWait) ? TimeSpan.Zero : ClientOptions.Timeout(result) ?? CatchUpTimeout, stop));
    }

    private Verb Remove()
    {
        var id = Id("The server's id.");
        return WithAction(
            new Verb("remove", "Removes a server permanently. The server can be running or stopped, and can "
                + "be the leader. Its id cannot be used again. To rejoin, the server needs a new id and an "
                + "empty data directory." + Statuses,
                $"{program} member remove --seed 127.0.0.1:4051 n2")
            {
                id,
            },
            (commands, result, stop) =>
                commands.ChangeAsync([new MemberChange.Remove(result.GetRequiredValue(id)!.Value)], stop));
    }

    private Verb Promote()
    {
        var id = Id("The server's id.");
        return WithAction(
            new Verb("promote", "Makes a non-voting member a voter immediately, even if its log is far "
                + "behind. The member can be a replica, or a new server that is still catching up (a "
                + "learner). Promoting a server early puts no data at risk, but writes may have to wait "
                + "until the server has caught up." + Statuses,
                $"{program} member promote --seed 127.0.0.1:4051 reports")
            {
                id,
            },
            (commands, result, stop) => commands.ChangeAsync(
                [new MemberChange.SetRole(result.GetRequiredValue(id)!.Value, MemberRole.Voter)], stop));
    }

    private Verb Update()
    {
        var id = Id("The server's id.");
        var address = new Argument<string[]>("HOST:PORT")
        {
            Description = "The server's new address.",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = Parse.Addresses,
        };
        var priority = new Option<int?>("--priority")
        {
            Description = "The server's priority for leadership. A leader hands over to any up-to-date "
                + "server that has a higher priority than its own. Default: 0.",
            HelpName = "N",
        };
        return WithAction(
            new Verb("update", "Changes a server's address or its priority for leadership. Change the "
                + "address after you have moved a server, with its data directory, to another host or port. "
                + "Other servers and clients learn the new address from the log, but you must also correct "
                + "it in the moved server's own settings file." + Statuses,
                $"{program} member update --seed 127.0.0.1:4051 n2 192.0.2.12:4051",
                $"{program} member update --config hocon/client.conf n1 --priority 1")
            {
                id, address, priority,
            },
            (commands, result, stop) => commands.ChangeAsync(
                Changes(result.GetRequiredValue(id)!.Value, result.GetValue(address)?.SingleOrDefault(), result.GetValue(priority)),
                stop));
    }

    private static List<MemberChange> Changes(ServerId server, string? address, int? priority)
    {
        var changes = new List<MemberChange>();
        if (address is not null) changes.Add(new MemberChange.SetAddress(server, address));
        if (priority is { } number) changes.Add(new MemberChange.SetPriority(server, number));
        return changes.Count > 0
            ? changes
            : throw ToolException.Usage("Specify what to change: HOST:PORT or --priority N.");
    }

    private Verb WithAction(Verb verb, Func<IMemberCommands, ParseResult, CancellationToken, Task<int>> run)
    {
        var options = new ClientOptions(fallbackCluster);
        options.AddTo(verb);
        verb.SetAction((result, stop) =>
            use(options.Target(result), options.IsJson(result), commands => run(commands, result, stop), stop));
        return verb;
    }

    private static Argument<ServerId?> Id(string description) =>
        new("ID") { Description = description, CustomParser = Parse.ServerId };

    private static Argument<string[]> Address() => new("HOST:PORT")
    {
        Description = "The server's address.",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = Parse.Addresses,
    };
}
