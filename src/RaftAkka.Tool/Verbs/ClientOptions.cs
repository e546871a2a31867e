using System.CommandLine;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The options that all client subcommands share: the cluster, and the output format.</summary>
/// <param name="fallbackCluster">The default name of the cluster, in a program other than raftakka.</param>
internal sealed class ClientOptions(ClusterId? fallbackCluster = null)
{
    /// <summary>The environment variable with the file that is used without <c>--config</c>.</summary>
    public const string ConfigVariable = "RAFTAKKA_CONFIG";

    private const string TimeoutName = "--timeout";

    private readonly Option<string[]> _seeds = new("--seed")
    {
        Description = "The address of a server to connect to, instead of the servers in the --config file. "
            + "The client learns the other addresses from this server. Repeat the option to give several "
            + "addresses.",
        HelpName = "HOST:PORT",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = Parse.Seeds,
    };

    private readonly Option<string?> _config = new("--config")
    {
        Description = "A HOCON file with the cluster's name and servers, such as hocon/client.conf or a "
            + "server's settings file. Default: the file named by the environment variable "
            + $"{ConfigVariable}, if it is set.",
        HelpName = "FILE",
    };

    private readonly Option<ClusterId?> _cluster = new("--cluster")
    {
        Description = "The cluster's name. It overrides the name in the --config file. If neither gives "
            + $"one, the name is '{fallbackCluster ?? ClientTarget.DefaultCluster}'.",
        HelpName = "NAME",
        CustomParser = Parse.ClusterId,
    };

    private readonly Option<GroupName?> _group = new("--group")
    {
        Description = "The name of the Raft group, if the servers host several groups. It overrides the "
            + "group in the --config file. If neither gives one, the name is 'raft'.",
        HelpName = "NAME",
        CustomParser = Parse.GroupName,
    };

    private readonly Option<TimeSpan?> _timeout = new(TimeoutName)
    {
        Description = "The timeout, such as 500ms, 5s or 2m. " + (
            fallbackCluster is null
                ? "The default is 2s for status, 4h for backups take, and 1m for init, snapshot, backup, "
                    + "verify, repair and member add. Other commands use the timeout in the --config file, "
                    + "or 10s if none is set."
                : "It applies to each step of the command separately. The default is 1m for init. Other "
                    + "commands use the timeout in the --config file, or 10s if none is set."),
        HelpName = "TIME",
        CustomParser = Parse.Duration,
    };

    private readonly Option<bool> _json = new("--json")
    {
        Description = fallbackCluster is null
            ? "Write one JSON document to standard output."
            : "Write JSON to standard output, one document on each line.",
    };

    public void AddTo(Verb verb)
    {
        AddClusterTo(verb);
        verb.Add(_timeout);
        verb.Add(_json);
    }

    /// <summary>Adds only the options that name the cluster.</summary>
    public void AddClusterTo(Verb verb)
    {
        verb.Add(_seeds);
        verb.Add(_config);
        verb.Add(_cluster);
        verb.Add(_group);
    }

    public ClientTarget Target(ParseResult result)
    {
        var target = new ClientTarget(
            result.GetValue(_seeds) ?? [], result.GetValue(_config) ?? FileFromEnvironment, result.GetValue(_cluster),
            result.GetValue(_timeout))
        {
            FallbackCluster = fallbackCluster,
            Group = result.GetValue(_group),
        };
        if (target.Seeds.Count == 0 && target.ConfigFile is null)
            throw ToolException.Usage(
                "Specify the cluster with --seed HOST:PORT, which may be repeated, or with --config FILE. Or set "
                    + $"{ConfigVariable} to such a file.");
        return target;
    }

    private static string? FileFromEnvironment =>
        Environment.GetEnvironmentVariable(ConfigVariable) is { Length: > 0 } file ? file : null;

    /// <summary>The timeout from the command line, or null.</summary>
    public static TimeSpan? Timeout(ParseResult result) => result.GetValue<TimeSpan?>(TimeoutName);

    public bool NamesCluster(ParseResult result) =>
        (result.GetResult(_seeds) ?? result.GetResult(_config) ?? result.GetResult(_cluster) ?? result.GetResult(_group)) is not null;

    public bool IsJson(ParseResult result) => result.GetValue(_json);

    public Results Results(ParseResult result, ToolConsole console) => Results(IsJson(result), console);

    public static Results Results(bool isJson, ToolConsole console) => isJson
        ? new JsonResults(console)
        : new TextResults(console, valueEndsLine: console.OutIsTerminal);
}
