using System.CommandLine;
using System.Text;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// The one-shot client verbs: <c>put</c>, <c>get</c>, <c>del</c>, <c>cas</c>, <c>list</c>, <c>txn</c>, <c>compact</c>,
/// <c>watch</c>, <c>status</c>, <c>snapshot</c>, <c>backup</c>.
/// </summary>
internal sealed partial class KeyVerbs
{
    private const string Statuses =
        " Exit status 0: done; 1: a definite failure; 2: wrong usage; 3: outcome unknown, or no quorum within the "
        + "timeout; 4: not permitted.";

    private readonly ToolConsole _console;
    private readonly Services _services;

    private KeyVerbs(ToolConsole console, Services services) => (_console, _services) = (console, services);

    public static IEnumerable<Verb> All(ToolConsole console, Services services)
    {
        var verbs = new KeyVerbs(console, services);
        return [
            verbs.Put(), verbs.Get(), verbs.Delete(), verbs.CompareAndSwap(), verbs.List(), verbs.Transact(), verbs.Compact(),
            verbs.Watch(), verbs.Status(), verbs.Snapshot(), Backup("raftakka", (verb, run) => verbs.Make(verb, run))];
    }

    private Verb Put()
    {
        var key = Text("KEY", "The key.");
        var value = Text("VALUE", "The value, which is stored as UTF-8. Pass - to read the value from "
            + "standard input, byte for byte.");
        var lease = new Option<LeaseId>("--lease")
        {
            Description = "Attach the key to this lease, so that the key is deleted when the lease expires "
                + "or is revoked. Without this option, the key is detached from any lease that it had.",
            HelpName = "ID",
            CustomParser = Parse.Lease,
        };
        return Make(
            new Verb("put", "Writes a value." + Statuses,
                "raftakka put --seed 127.0.0.1:4051 colour blue",
                "raftakka put --config hocon/client.conf picture - < picture.png")
            {
                key, value, lease,
            },
            async (commands, result, stop) => await commands.PutAsync(
                Bytes(result.GetRequiredValue(key)), await ValueAsync(result.GetRequiredValue(value), stop), stop, result.GetValue(lease)));
    }

    private Verb Get()
    {
        var key = Text("KEY", "The key.");
        var revision = RangeOptions.Revision();
        return MakeReading(
            new Verb("get", "Reads a value. Writes only the value's bytes to standard output. A newline is "
                + "added if standard output is a terminal. Fails if the key is absent." + Statuses,
                "raftakka get --seed 127.0.0.1:4051 colour",
                "raftakka get --config hocon/client.conf --consistency stale colour")
            {
                key, revision,
            },
            (commands, result, stop) => commands.GetAsync(
                Bytes(result.GetRequiredValue(key)), stop, result.GetValue(revision) ?? 0));
    }

    private Verb Delete()
    {
        var key = Text("KEY", "The key.");
        return Make(
            new Verb("del", "Deletes a key. Fails if it is absent." + Statuses,
                "raftakka del --seed 127.0.0.1:4051 colour")
            {
                key,
            },
            (commands, result, stop) => commands.DeleteAsync(Bytes(result.GetRequiredValue(key)), stop));
    }

    private Verb CompareAndSwap()
    {
        var key = Text("KEY", "The key.");
        var expected = Text("OLD", "The expected value.");
        var wanted = Text("NEW", "The new value.");
        return Make(
            new Verb("cas", "Writes a new value only if the key has the expected value. Otherwise the "
                + "command fails." + Statuses,
                "raftakka cas --seed 127.0.0.1:4051 colour blue green")
            {
                key, expected, wanted,
            },
            (commands, result, stop) => commands.CompareAndSwapAsync(
                Bytes(result.GetRequiredValue(key)), Bytes(result.GetRequiredValue(expected)),
                Bytes(result.GetRequiredValue(wanted)), stop));
    }

    private Verb List()
    {
        var prefix = new Argument<string>("PREFIX")
        {
            Description = "The prefix of the keys. Default: all keys.",
            Arity = ArgumentArity.ZeroOrOne,
            DefaultValueFactory = static _ => "",
        };
        var range = new RangeOptions();
        var verb = new Verb("list", "Lists keys and their values. Each line has a key, a tab and the value. "
            + "Line breaks and control characters are escaped with a backslash. The list is read page by "
            + "page, so it can be of any length. By default, the list is not a consistent snapshot, because "
            + "a key can change after its page has been read. The list does show the store at a single "
            + "revision if you pass --revision, --limit, --descending, --keys-only or --count. The same is "
            + "true if you sort by anything other than the key." + Statuses,
            "raftakka list --seed 127.0.0.1:4051 user/",
            "raftakka list --seed 127.0.0.1:4051 --sort modified --descending --limit 10")
        {
            prefix,
        };
        range.AddTo(verb);
        return MakeReading(verb, (commands, result, stop) =>
        {
            var start = Bytes(result.GetValue(prefix) ?? "");
            return range.Query(result, KeyRange.Prefix(start)) is var (query, limit)
                ? commands.ListAsync(start, query, limit, stop)
                : commands.ListAsync(start, stop);
        });
    }

    private Verb Status() => Make(
        new Verb("status", "Shows the state of every server. The command first connects to one of the "
            + "servers that you have named, and then asks every server for its state. It waits for each "
            + "server until that server answers, the connection fails, or the timeout expires. In JSON "
            + "output, unknown values are null. Exit status 0: the cluster has a quorum, even if some "
            + "servers cannot be reached from here; 3: the cluster has no quorum, or too few servers "
            + "answered to tell. The status is also 3 if none of the running voters can apply the log, "
            + "because each of them has met a command that it does not know, or has no usable state.",
            "raftakka status --seed 127.0.0.1:4051 --seed 127.0.0.1:4052",
            "raftakka status --config hocon/client.conf --json"),
        (commands, _, stop) => commands.StatusAsync(stop));

    private Verb Snapshot()
    {
        var server = Text("SERVER", "The server's id.");
        return Make(
            new Verb("snapshot", "Makes a server write a snapshot now, and delete the older log entries. "
                + "Servers also do this automatically, but the command is useful before a backup or an "
                + "upgrade. The command waits up to a minute for the snapshot, unless you set another limit "
                + "with --timeout. It then reports the last log index that the snapshot covers." + Statuses,
                "raftakka snapshot --seed 127.0.0.1:4051 n1")
            {
                server,
            },
            (commands, result, stop) => commands.SnapshotAsync(result.GetRequiredValue(server), stop));
    }

    /// <param name="program">The program's name.</param>
    /// <param name="make">Gives the verb its options, and an action that connects and does the work.</param>
    public static Verb Backup(
        string program, Func<Verb, Func<KeyCommands, ParseResult, CancellationToken, Task<int>>, Verb> make)
    {
        var file = Text("FILE", "The path of the backup. Its directory must exist.");
        var server = new Option<string?>("--server")
        {
            Description = "The server that provides the backup. Default: a follower.",
            HelpName = "ID",
        };
        var force = new Option<bool>("--force") { Description = "Replace an existing file." };
        return make(
            new Verb("backup", "Writes the cluster's state to a file. The backup contains every write that "
                + "was acknowledged before the command started, and may contain later writes. The command "
                + "needs a majority of the servers to be available. The servers keep serving clients during "
                + "the backup. The file appears under its final name only when it is complete, verified and "
                + $"on disk. Use '{program} restore' to create a new cluster from the file. The command "
                + "gives up if it makes no progress for a minute. You can change that limit with --timeout. "
                + "Exit status 0: done; 1: no backup, with the reason; 2: wrong usage; 3: no answer from a "
                + "server that could provide the backup; 4: not permitted.",
                $"{program} backup --seed 127.0.0.1:4051 friday.backup",
                $"{program} backup --config hocon/client.conf --server n2 --force latest.backup")
            {
                file, server, force,
            },
            (commands, result, stop) => commands.BackupAsync(
                result.GetRequiredValue(file), result.GetValue(server), result.GetValue(force), stop));
    }

    private Verb MakeReading(Verb verb, Func<KeyCommands, ParseResult, CancellationToken, Task<int>> run)
    {
        var reads = new ReadOptions();
        reads.AddTo(verb);
        return Make(verb, run, reads.Target);
    }

    private Verb Make(
        Verb verb, Func<KeyCommands, ParseResult, CancellationToken, Task<int>> run,
        Func<ClientTarget, ParseResult, ClientTarget>? specify = null)
    {
        var options = new ClientOptions();
        options.AddTo(verb);
        verb.SetAction(async (result, stop) =>
        {
            await using var cluster = await _services.Connect(
                specify is null ? options.Target(result) : specify(options.Target(result), result));
            return await run(new KeyCommands(cluster, options.Results(result, _console)), result, stop);
        });
        return verb;
    }

    private static Argument<string> Text(string name, string description) => new(name) { Description = description };

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private async Task<ReadOnlyMemory<byte>> ValueAsync(string text, CancellationToken stop)
    {
        if (text != "-") return Bytes(text);

        // Standard input has no cancellation: a thread keeps reading it until the process ends.
        var value = new byte[KeyValueLimits.ValueBytesMax + 1];
        var length = await Task
            .Run(() => _console.In.ReadAtLeast(value, value.Length, throwOnEndOfStream: false), CancellationToken.None)
            .WaitAsync(stop);
        return length < value.Length
            ? value.AsMemory(0, length)
            : throw ToolException.Usage(
                $"Standard input has more than {KeyValueLimits.ValueBytesMax} bytes, the limit of a value. "
                + "Nothing was sent. Split the value over several keys.");
    }
}
