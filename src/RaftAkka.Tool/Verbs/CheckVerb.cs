using System.CommandLine;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Plans;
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
    public static Verb Make(ToolConsole console, NodeMachine machine, string program)
    {
        var file = new Argument<string>("FILE") { Description = "The HOCON file of a server or a client." };
        var id = new Option<ServerId?>("--id")
        {
            Description = "The server's id. Pass the same value that you would pass to 'node'.",
            HelpName = "ID",
            CustomParser = Parse.ServerId,
        };
        var data = new Option<string?>("--data")
        {
            Description = "The data directory. Pass the same value that you would pass to 'node'.",
            HelpName = "DIR",
        };
        var port = new Option<int?>("--port")
        {
            Description = "The server's port. Pass the same value that you would pass to 'node'.",
            HelpName = "PORT",
            CustomParser = Parse.Port,
        };
        var address = new Option<string?>("--address")
        {
            Description =
                "The server's address. Pass the same value that you would pass to 'node'.",
            HelpName = "HOST:PORT",
            CustomParser = Parse.Address,
        };
        var set = NodeOverrides.MakeOption();
        var verb = new Verb(
            "check",
            "Checks a settings file and its certificates, without starting anything. The command prints the "
                + "effective settings, except for passwords and secrets. It also shows how a server with "
                + "these settings would divide its memory. Exit status 0: the file is valid, possibly with "
                + "warnings; 2: the file has errors.",
            $"{program} check hocon/node1.conf",
            $"{program} check hocon/cluster.conf --id n2 --data /var/lib/raft/n2")
        {
            file, id, port, address, data, set,
        };
        verb.SetAction(result => Run(console, machine, new NodeArguments(
            result.GetRequiredValue(file), result.GetValue(id), result.GetValue(port),
            result.GetValue(data), false)
        {
            Address = result.GetValue(address),
            Settings = result.GetValue(set),
        }));
        return verb;
    }

    private static int Run(ToolConsole console, NodeMachine machine, NodeArguments arguments)
    {
        // A client's file may include that of the cluster, so members do not make it a server's.
        var file = NodeFile.Open(arguments, machine);
        var journals = JournalsIn(file);
        var raft = new SettingReader(file.Config);
        var hasSeeds = file.Config.GetValue("raft.client.seeds") is { } seeds
            && (seeds.IsArray() || !string.IsNullOrEmpty(seeds.GetString()));
        var isClient = hasSeeds || raft.Has("servers");
        var isServer = (!isClient && (journals.Count == 0 || file.Config.HasPath("raft.members")))
            || (!hasSeeds && raft.Has("servers") && raft.Has("data-directory"))
            || arguments.Id is not null || arguments.Port is not null
            || (arguments.Data ?? arguments.Address) is not null
            || !string.IsNullOrEmpty(file.Config.GetString("raft.id"));
        var uses = new List<Use>();
        if (isServer) uses.Add(AsServer(file, arguments, machine));
        if (isClient) uses.Add(AsClient(file));

        var memory =
            MemoryReport.Of(MemoryPlan.ProcessHeap, [.. uses.SelectMany(use => use.Groups), .. journals]);
        var settings =
            uses.Count == 0 ? [] : EffectiveSettings.Lines(uses[0].Config, uses.SelectMany(use => use.Keys));
        foreach (var line in settings.Concat(memory.Lines)) console.Out.WriteLine(line);
        console.Warn(uses.SelectMany(use => use.Warnings).Union([.. file.Warnings, .. memory.Warnings]));
        if (uses.Count > 0)
            console.Error.WriteLine(MessageText.Line(
                $"{file.Path} is valid for {string.Join(" and ", uses.Select(use => use.Name))}. "
                + $"TLS is {Describe(TlsSettings.From(uses[0].Config))}."));
        foreach (var journal in journals)
            console.Error.WriteLine($"Only the memory of {journal.Name} was planned. The application checks "
                + "its settings when it starts.");
        return ExitCode.Done;
    }

    private static string Describe(TlsSettings? tls) =>
        tls is null ? "off" : tls.HasSecret ? $"on, with the secret's fingerprint {tls.Fingerprints}" : "on";

    // An application's file starts a server for each section of our plugin that has a data directory.
    private static List<PlannedGroup> JournalsIn(RaftConfigFile file)
    {
        const string Plugins = "akka.persistence.journal";
        var (journals, mistakes) = (new List<PlannedGroup>(), new List<string>());
        foreach (var (name, section) in HoconTree.Find(file.Config.Root, Plugins)?.GetObject()?.Items ?? [])
        {
            var path = $"{Plugins}.{HoconWriter.Word(name)}";
            var plugin = section.GetChildObject("class")?.GetString() ?? nameof(RaftAkka);
            if (!section.IsObject() || !plugin.StartsWith(nameof(RaftAkka), StringComparison.Ordinal))
                continue;

            var own = new SettingReader(section, path, mistakes);
            var below = new SettingReader(
                HoconFile.Load(own.Text("config-file"), mistakes).Section, "raft", mistakes);
            if ((own.Text("data-directory") ?? below.Text("data-directory")) is not { } data) continue;

            RaftNodeSettings settings =
                new() { Cluster = default, Server = default, Members = [], DataDirectory = data };
            var cache = own.Bytes("cache-bytes-max", below.Bytes("cache-bytes-max", settings.CacheBytesMax));
            journals.Add(new(path, settings with { CacheBytesMax = cache }, JournalMemory.Share));
        }

        SettingRules.Require(file.Path, mistakes);
        return journals;
    }

    private static Use AsServer(RaftConfigFile file, NodeArguments arguments, NodeMachine machine)
    {
        var node = NodeFile.From(file, arguments, machine);
        var (id, data) = (node.Settings.Server.Value, Path.GetFullPath(node.Settings.DataDirectory));
        var decided = HoconTree.FromPaths([
            Decided("raft.id", id, arguments.Id), Decided("raft.data-directory", data, arguments.Data),
            Decided(
                "raft.address", node.Settings.Address ?? "", (object?)arguments.Port ?? arguments.Address),
            .. node.Settings.BackupTarget is null
                ? [("raft.backup.target", HoconTree.FromText(""))]
                : Array.Empty<(string, HoconValue)>(),
        ]);
        var ofTls = TlsCheck.Run(node.Config, node.Settings, DateTimeOffset.UtcNow);
        return new Use(
            $"server {id}", decided.ToConfig().WithFallback(node.Config),
            SettingTables.Node.Settings.Select(setting => setting.Key),
            [.. node.Warnings, .. ofTls],
            [new($"group {node.Settings.Group}", node.Settings, machine.Memory, node.Etcd)]);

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
        string Name, Config Config, IEnumerable<string> Keys, string[] Warnings, PlannedGroup[] Groups);
}
