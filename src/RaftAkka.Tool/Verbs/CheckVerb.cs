using System.CommandLine;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Hosting;
using RaftAkka.Memory;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tls;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka check</c>: reads a file as a server or client would, and starts nothing.</summary>
internal static class CheckVerb
{
    public static Verb Make(ToolConsole console)
    {
        var file = new Argument<string>("FILE") { Description = "The HOCON file of a server or a client." };
        var id = new Option<ServerId?>("--id")
        {
            Description = "The server's id, as for 'node'.",
            HelpName = "ID",
            CustomParser = Parse.ServerId,
        };
        var data = new Option<string?>("--data")
        {
            Description = "The data directory, as for 'node'.",
            HelpName = "DIR",
        };
        var verb = new Verb(
            "check",
            "Checks a settings file and its certificates. Writes the effective settings without "
                + "passwords, and a server's memory plan. Starts nothing. Exit status 0: valid, perhaps with "
                + "warnings; 2: mistakes.",
            "raftakka check hocon/node1.conf",
            "raftakka check hocon/cluster.conf --id n2 --data /var/lib/raft/n2")
        {
            file, id, data,
        };
        verb.SetAction(result => Run(console, new NodeArguments(
            result.GetRequiredValue(file), result.GetValue(id), Port: null, result.GetValue(data), false)));
        return verb;
    }

    private static int Run(ToolConsole console, NodeArguments arguments)
    {
        // A client's file may include that of the cluster, so members do not make it a server's.
        var file = RaftConfigFile.Load(arguments.File, NodeFile.Defaults);
        var isClient = file.Config.GetValue("raft.client.seeds") is { } seeds
            && (seeds.IsArray() || !string.IsNullOrEmpty(seeds.GetString()));
        var isServer = !isClient || arguments.Id is not null || arguments.Data is not null
            || !string.IsNullOrEmpty(file.Config.GetString("raft.id"));
        var uses = new List<Use>();
        if (isServer) uses.Add(AsServer(file, arguments));
        if (isClient) uses.Add(AsClient(file));

        var settings = EffectiveSettings.Lines(uses[0].Config, uses.SelectMany(use => use.Keys));
        foreach (var line in settings.Concat(uses[0].Plan)) console.Out.WriteLine(line);
        console.Warn(uses.SelectMany(use => use.Warnings).Distinct());
        console.Error.WriteLine(MessageText.Line(
            $"{file.Path} is valid for {string.Join(" and ", uses.Select(use => use.Name))}. "
            + $"TLS is {(TlsSettings.IsOn(file.Config) ? "on" : "off")}."));
        return ExitCode.Done;
    }

    private static Use AsServer(RaftConfigFile file, NodeArguments arguments)
    {
        var node = NodeFile.From(file, arguments);
        var (id, data) = (node.Settings.Server.Value, Path.GetFullPath(node.Settings.DataDirectory));
        var decided = HoconTree.FromPaths(
            [Decided("raft.id", id, arguments.Id), Decided("raft.data-directory", data, arguments.Data)]);
        var memory = MemoryReport.Of(MemoryPlan.Process.Heap, node.Settings, node.Etcd);
        var ofTls = TlsCheck.Run(node.Config, node.Settings, DateTimeOffset.UtcNow);
        return new Use(
            $"server {id}", decided.ToConfig().WithFallback(node.Config),
            SettingTables.Node.Settings.Select(setting => setting.Key),
            [.. node.Warnings, .. ofTls, .. memory.Warnings], memory.Lines);

        (string, HoconValue) Decided(string key, string text, object? flag) => (key, HoconTree.FromText(
            text, flag is null ? HoconTree.OriginOf(file.Config.GetValue(key)) : null));
    }

    private static Use AsClient(RaftConfigFile file)
    {
        var client = ClientFile.From(file, new ClientTarget([], file.Path, Cluster: null, Timeout: null));
        return new Use(
            "a client", client.Config, SettingTables.Client.Settings.Select(setting => setting.Key),
            [.. client.Warnings, .. TlsCheck.Run(client.Config, server: null, DateTimeOffset.UtcNow)], []);
    }

    private sealed record Use(
        string Name, Config Config, IEnumerable<string> Keys, string[] Warnings, string[] Plan);
}
