using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Tool;

/// <summary>Parses a command line, runs its verb, and maps every outcome to an exit status.</summary>
internal sealed class CommandLine
{
    private readonly RootCommand _root;
    private readonly ToolConsole _console;

    /// <summary>The command line of another program.</summary>
    public CommandLine(
        ToolConsole console, string program, string description, IEnumerable<Command> verbs,
        string[] examples)
        : this(console, program, description)
    {
        foreach (var verb in verbs) _root.Add(verb);
        _root.Add(CompletionVerb.Make(console, _root));
        AddExamples(examples);
    }

    private CommandLine(ToolConsole console, string program, string description)
    {
        (_console, _root) = (console, new RootCommand(description) { HelpName = program });
        // Otherwise, the parser would interpret a key in square brackets as a directive.
        _root.Directives.Clear();
    }

    public CommandLine(ToolConsole console, Services services)
        : this(console, "raftakka", "Strong consistency for Akka.NET: run Raft servers, and read and write their keys.")
    {
        _root.Add(UpVerb.Make(services));
        _root.Add(NodeVerb.Make(services.RunNode));
        _root.Add(InitVerb.Make(console));
        foreach (var verb in KeyVerbs.All(console, services)) _root.Add(verb);
        _root.Add(new StoreVerbs(console, services).Make());
        _root.Add(new LeaseVerbs(console, services).Make());
        _root.Add(new LockVerbs(console, services).Lock());
        _root.Add(new LockVerbs(console, services).Elect());
        var members = MemberVerbs.OfOneGroup(console, services);
        _root.Add(members.Member());
        _root.Add(members.Transfer());
        _root.Add(new VerifyVerbs(console, services).Verify());
        _root.Add(new VerifyVerbs(console, services).Repair());
        _root.Add(PageVerb.Make(console, services));
        _root.Add(CheckVerb.Make(console, Node.NodeMachine.Store, "raftakka"));
        _root.Add(DataVerbs.Inspect(console));
        _root.Add(DataVerbs.Restore(console));
        _root.Add(BackupsVerbs.Make(console, "raftakka", journal: null, BackupsTakeVerb.Make(console)));
        _root.Add(RecoverVerb.Make(console));
        _root.Add(SecretVerb.Make(console, "raftakka"));
        _root.Add(CertificateVerbs.Make(console, "raftakka"));
        _root.Add(BenchVerb.Make(services));
        _root.Add(CompletionVerb.Make(console, _root));
        AddExamples(
            "raftakka up                                    three servers on this machine, and a shell",
            "raftakka node hocon/node1.conf                 one server, in the foreground",
            "raftakka put --config hocon/client.conf k v    write a value",
            "raftakka bench --config hocon/client.conf      measure speed, and verify the writes");
    }

    /// <summary>The verbs and their help.</summary>
    public RootCommand Root => _root;

    /// <summary>Changes the message of a failure, as to name another program in its advice.</summary>
    public Func<string, string> Reword { get; init; } = message => message;

    /// <summary>Whether the verb of a command line handles cancellation, and then ends cleanly.</summary>
    public static bool HandlesCancellation(IReadOnlyList<string> arguments) => arguments.Count > 0 && arguments[0]
        is "node" or "put" or "get" or "del" or "cas" or "list" or "txn" or "compact" or "watch" or "status" or "snapshot" or "backup"
            or "store" or "lease" or "member" or "transfer" or "lock" or "elect" or "verify" or "repair" or "page" or "init"
            or "backups";

    /// <param name="arguments">The command line.</param>
    /// <param name="stop">Cancels a verb that handles cancellation.</param>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken stop = default)
    {
        var parsed = ParseLine(arguments);
        if (_root.HelpName == "raftakka" && parsed.CommandResult.Command.Name == "node"
            && !AsksForHelp(parsed))
        {
            // A setup of etcd may have only variables, and then no server starts that could log this.
            if (parsed.Action is ParseErrorAction && EtcdSetup.Warning() is { } unread)
                _console.Error.WriteLine($"{_root.HelpName}: {unread}");
            if (EtcdSetup.Mistakes(UnknownOptions.In(parsed, arguments)) is [_, ..] ofEtcd)
                return UsageError(parsed, ofEtcd);
        }

        if (!AsksForHelp(parsed)
            && (UnknownCommands.Mistake(parsed, arguments) ?? UnknownOptions.Mistake(parsed, arguments)) is { } mistake)
            return UsageError(parsed, [mistake]);
        if (parsed.Action is ParseErrorAction)
            // The first error says that the command is missing, which is misleading if the command is
            // misspelt.
            return UsageError(parsed, parsed.Errors.Skip(parsed.Errors.Count > 1 && parsed.CommandResult.Command == _root ? 1 : 0)
                .Select(error => error.Message));
        if (!AsksForHelp(parsed) && ArgumentRules.PathMistake(parsed) is { } path) return UsageError(parsed, [path]);
        if (!AsksForHelp(parsed)) _console.Warn(ArgumentRules.PathWarnings(parsed));

        try
        {
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                Output = _console.Out,
                Error = _console.Error,
                EnableDefaultExceptionHandler = false,
                // Verbs that need a clean shutdown handle signals themselves.
                ProcessTerminationTimeout = null,
            }, stop);
        }
        catch (BrokenPipeException)
        {
            return ExitCode.BrokenPipe;
        }
        catch (Exception exception) when (Failures.Explain(exception) is { } failure)
        {
            _console.Error.WriteLine($"{_root.HelpName}: {ArgumentRules.Printable(Reword(failure.Message), arguments)}");
            return failure.ExitCode;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            _console.Error.WriteLine($"{_root.HelpName}: Stopped before there was an answer.");
            return ExitCode.Failed;
        }
    }

    // The help flags of Windows are also valid keys and values, so they only count where they can be neither.
    private ParseResult ParseLine(IReadOnlyList<string> arguments)
    {
        // No response files: a value may start with an @.
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        var aliases = _root.Options.OfType<HelpOption>().Single().Aliases;
        var flags = aliases.Where(alias => alias[0] == '/').Intersect(arguments).ToList();
        flags.ForEach(flag => aliases.Remove(flag));
        var asData = _root.Parse(arguments, configuration);
        flags.ForEach(aliases.Add);

        var isHelp = flags.Exists(flag => asData.UnmatchedTokens.Contains(flag)
            || ArgumentRules.Paths(asData).Any(given => given.Path == flag)
            || (asData.Errors.Count > 0 && asData.Tokens.Count(token => token.Type != TokenType.Command) == 1));
        return isHelp ? _root.Parse(arguments, configuration) : asData;
    }

    private static bool AsksForHelp(ParseResult parsed) => parsed.Action is HelpWithExamples;

    private int UsageError(ParseResult parsed, IEnumerable<string> mistakes)
    {
        foreach (var mistake in mistakes) _console.Error.WriteLine($"{_root.HelpName}: {MessageText.Line(mistake)}");

        var verb = "";
        for (var result = parsed.CommandResult; result.Command != _root; result = (CommandResult)result.Parent!)
            verb = $" {result.Command.Name}{verb}";
        _console.Error.WriteLine($"Run '{_root.HelpName}{verb} --help' for help.");
        return ExitCode.Usage;
    }

    private void AddExamples(params string[] examples)
    {
        // The help option is recursive: verbs use that of the root command.
        var help = _root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!, examples, _console.OutIsTerminal);
    }
}
