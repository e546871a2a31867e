using System.Text.Json.Nodes;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka init</c>: bootstraps a cluster from empty servers.</summary>
internal static class InitVerb
{
    public static Verb Make(ToolConsole console)
    {
        var options = new ClientOptions();
        var verb = Describe("raftakka", options);
        verb.SetAction(async (line, stop) =>
        {
            await using var cluster = RaftCommands.Connect(options.Target(line), console.Warn);
            var isNew = await RunAsync(cluster.Client, ClientOptions.Timeout(line), console, stop);
            if (options.IsJson(line)) console.WriteBytes(JsonLine.Of(Json(cluster.Name, isNew)));
            else console.Error.WriteLine(Text($"cluster {cluster.Name}", isNew));
            return ExitCode.Done;
        });
        return verb;
    }

    /// <summary>Creates the subcommand with its help text and options, but without its action.</summary>
    public static Verb Describe(string program, ClientOptions options)
    {
        var verb = new Verb(
            "init",
            "Bootstraps a new cluster. Run it if empty servers say that they wait for it. The command "
                + "waits until all servers are "
                + "running, and then until they have elected a leader. It is safe to run the command twice, "
                + "but never run it automatically at startup. If all servers had lost their disks, an "
                + "automatic run would create an empty cluster in place of the lost one. Exit status 0: "
                + "bootstrapped, or the cluster already exists; 1: refused; 2: wrong usage; 3: no leader "
                + "within the timeout, which is 1m by default; 4: not permitted.",
            $"{program} init --config hocon/local.conf");
        options.AddTo(verb);
        return verb;
    }

    /// <returns>Whether the call has bootstrapped the group.</returns>
    public static async Task<bool> RunAsync(
        RaftClient group, TimeSpan? timeout, ToolConsole console, CancellationToken stop)
    {
        try
        {
            return await new RaftAdminClient(group).InitAsync(new Changes(console), timeout, stop);
        }
        catch (MembersNotChangedException late) when (late.Kind == FailureKind.Unavailable)
        {
            throw ToolException.Unknown(late.Message);
        }
    }

    public static string Text(string what, bool isNew) =>
        isNew ? $"ok, bootstrapped {what}" : $"ok, {what} exists; nothing was bootstrapped";

    public static JsonObject Json(ClusterId cluster, bool isNew) =>
        new() { ["cluster"] = cluster.Value, ["founded"] = isNew };

    private sealed class Changes(ToolConsole console) : IProgress<string>
    {
        private string? _last;

        public void Report(string value)
        {
            if (value != _last) console.Error.WriteLine(Settings.MessageText.Line(_last = value));
        }
    }
}
