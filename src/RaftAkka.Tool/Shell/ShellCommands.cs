using System.Text;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Shell;

/// <summary>The commands of the shell that <c>raftakka up</c> opens.</summary>
internal sealed class ShellCommands(
    IClusterCommands cluster, KeyCommands keys, MemberCommands members, DamageCommand damage,
    ILocalNodes nodes, ToolConsole console)
{
    private const string Leader = "leader";

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(1);

    private const string Help = """
        put KEY VALUE     write a value                          put greeting "hello world"
        get KEY           read it                                get greeting
        del KEY           delete the key                         del greeting
        cas KEY OLD NEW   write NEW if the value is OLD          cas greeting hello goodbye
        list [PREFIX]     keys that start with PREFIX            list user/
        status            state of every server                  status
        kill NODE         kill -9 a server by id, or the leader  kill leader
        start NODE        start it again                         start n2
        damage NODE       damage its log, and watch the repair   damage n2
        members           members of the cluster                 members
        add               start a new server and add it          add
        remove NODE       remove a server and stop it            remove n1
        transfer [NODE]   transfer leadership                    transfer n2
        help [COMMAND]    this text, or the help of one command  help put
        exit              stop all servers and leave; the data remains
        Put values with spaces into quotes: "…" supports \n, \t, \" and \\; '…' is literal.
        """;

    /// <summary>The words that Tab offers after the given ones.</summary>
    public static IEnumerable<string> ChoicesAfter(string[] words, IEnumerable<string> servers) => words switch
    {
        [] or ["help"] => Help.Split('\n').Where(line => char.IsLower(line[0])).Select(line => line.Split(' ')[0]),
        ["kill"] => servers.Append(Leader),
        ["start" or "damage" or "remove" or "transfer"] => servers,
        _ => [],
    };

    public async Task<int> RunAsync(IReadOnlyList<string> words, CancellationToken stop)
    {
        if (Option(words) is { } option)
        {
            console.Error.WriteLine(
                $"unknown option '{option}': the shell has no options. Nothing was done. Put words that begin with a "
                    + "dash after '--'.");
            return ExitCode.Usage;
        }

        words = WithoutMark(words);
        if (words is ["kill", Leader]) words = ["kill", await FindLeaderAsync(stop)];
        if (words is ["kill" or "start" or "damage" or "remove" or "transfer", var id])
            words = [words[0], NodeOf(id)];
        switch (words)
        {
            case ["put", var key, var value]: return await keys.PutAsync(Bytes(key), Bytes(value), stop);
            case ["get", var key]: return await keys.GetAsync(Bytes(key), stop);
            case ["del", var key]: return await keys.DeleteAsync(Bytes(key), stop);
            case ["cas", var key, var expected, var wanted]:
                return await keys.CompareAndSwapAsync(Bytes(key), Bytes(expected), Bytes(wanted), stop);
            case ["list"]: return await keys.ListAsync(ReadOnlyMemory<byte>.Empty, stop);
            case ["list", var prefix]: return await keys.ListAsync(Bytes(prefix), stop);
            case ["status"]: return await keys.StatusAsync(stop);
            case ["kill", var node]: return await KillAsync(node);
            case ["start", var node]: return await StartAsync(node, stop);
            case ["damage", var node]: return await damage.RunAsync(node, stop);
            case ["members"]: return await members.ListAsync(stop);
            case ["add"]: return await AddAsync(stop);
            case ["remove", var node]: return await RemoveAsync(node, stop);
            case ["transfer"]: return await members.TransferAsync(target: null, stop);
            case ["transfer", var node]: return await members.TransferAsync(new ServerId(node), stop);
            case ["help"]: return ShowHelp();
            case ["help", var command]: return ShowHelp(command);
            default: return UsageError(words);
        }
    }

    private async Task<string> FindLeaderAsync(CancellationToken stop) =>
        await cluster.StatusAsync(stop) is { Quorum: true, Leader: { } leader }
            ? leader
            : throw ToolException.Failed(
                "Nothing was killed: no majority follows a leader now. 'status' shows the servers.");

    private async Task<int> KillAsync(string node)
    {
        await nodes.KillAsync(node);
        console.Error.WriteLine($"{node} was killed");
        return ExitCode.Done;
    }

    private async Task<int> StartAsync(string node, CancellationToken stop)
    {
        await nodes.StartAsync(node, stop);
        console.Error.WriteLine($"{node} is ready");
        return ExitCode.Done;
    }

    private async Task<int> AddAsync(CancellationToken stop)
    {
        var (id, address) = await nodes.AddAsync(stop);
        console.Error.WriteLine($"{id} is ready at {address} and joins the cluster");
        return await members.AddAsync(new ServerId(id), address, staysReplica: false, CatchUpTimeout, stop);
    }

    private async Task<int> RemoveAsync(string node, CancellationToken stop)
    {
        var status = await members.ChangeAsync([new MemberChange.Remove(new ServerId(node))], stop);
        await nodes.RemoveAsync(node);
        console.Error.WriteLine($"{node} was removed and stopped; its data remains");
        return status;
    }

    // A node keeps its name when a repair changes its id.
    private string NodeOf(string id)
    {
        var node = Names.IsValid(id) ? new ServerId(id).WithoutGeneration().Value : id;
        nodes.Require(node);
        return node;
    }

    // As on the command line, a word that begins with a dash is more likely an option than a key.
    private static string? Option(IReadOnlyList<string> words) =>
        words.TakeWhile(word => word != "--").FirstOrDefault(UnknownOptions.LooksLikeOption);

    private static IReadOnlyList<string> WithoutMark(IReadOnlyList<string> words)
    {
        var mark = words.TakeWhile(word => word != "--").Count();
        return mark == 0 ? words : [.. words.Where((_, place) => place != mark)];
    }

    private int ShowHelp(string command)
    {
        if (HelpOn(command) is not { } line) return UsageError([command]);
        console.Out.WriteLine(line);
        return ExitCode.Done;
    }

    private static string? HelpOn(string command) => Help.Split('\n').FirstOrDefault(
        line => line.StartsWith(command + " ", StringComparison.Ordinal) && !char.IsUpper(command[0]));

    private int ShowHelp()
    {
        console.Out.WriteLine(Help);
        return ExitCode.Done;
    }

    private int UsageError(IReadOnlyList<string> words)
    {
        var usage = HelpOn(words[0]);
        console.Error.WriteLine(usage is null
            ? $"unknown command '{words[0]}'; 'help' lists the commands"
            : $"usage: {usage[..18].TrimEnd()}");
        return ExitCode.Usage;
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
