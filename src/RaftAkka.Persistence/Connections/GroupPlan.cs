using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Hosting;
using RaftAkka.Log;
using RaftAkka.Persistence.Storage;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Connections;

/// <summary>What a journal's section asks for.</summary>
/// <param name="Server">The server in this process; null if there is none.</param>
/// <param name="Client">The client.</param>
/// <param name="IsEmbedded">Whether the server is alone, and has no port.</param>
internal sealed record GroupPlan(ServerPlan? Server, ClientPlan Client, bool IsEmbedded)
{
    public const string EmbeddedId = "n1";

    private static readonly HashSet<string> PluginKeys =
    [
        "config-file", "client-host", "event-adapters", "event-adapter-bindings", "auto-initialize",
        "max-concurrent-recoveries",
        .. Akka.Persistence.Persistence.DefaultConfig().GetValue("akka.persistence.journal-plugin-fallback")
            .GetObject().Items.Keys,
    ];

    /// <summary>Tells the server whether it needs an operator to found its cluster.</summary>
    public GroupPlan FoundedByApplication(bool isSo)
    {
        if (Server is null) return this;

        var settings = Server.Settings with { IsFoundedByApplication = isSo };
        return this with { Server = Server with { Settings = settings } };
    }

    /// <summary>Lets a new group's numbers begin beyond those of any group that it replaces.</summary>
    public GroupPlan BeginningAsAfterLoss() => Server is null
        ? this
        : this with { Server = Server with { Settings = Server.Settings with { BeginsAsAfterLoss = true } } };

    /// <summary>Whether a section says where the journal is.</summary>
    public static bool IsSet(Config? section) =>
        ((string[])["data-directory", "config-file", "members", "servers", "client.seeds"])
        .Any(new SettingReader(section?.Root, "raft", []).Has);

    /// <summary>The name of a journal's section in messages.</summary>
    public static string Owner(string plugin) => $"The section {plugin} (here called raft)";

    /// <summary>The data directories of all journals that an application has settings for.</summary>
    public static IEnumerable<JournalDirectory> DirectoriesIn(Config application)
    {
        var sections = application.GetValue("akka.persistence.journal")?.GetObject()?.Items.Values;
        foreach (var section in sections?.Where(section => section.IsObject()) ?? [])
        {
            var own = new SettingReader(section, "raft", []);
            var file = HoconFile.Load(own.Text("config-file"), []).Config;
            if (DirectoryOf(own, new SettingReader(file.GetValue("raft"), "raft", [])) is { } directory)
                yield return new JournalDirectory(directory);
        }
    }

    /// <summary>A section's data directory, or else that of its <c>config-file</c>.</summary>
    public static string? DirectoryOf(SettingReader section, SettingReader file) =>
        section.Text("data-directory") ?? (file.Text("data-directory") is { } inFile
            ? Path.Combine(RaftConfigFile.HomeOf(section.Text("config-file")!), inFile)
            : null);

    /// <param name="application">The application's configuration.</param>
    /// <param name="plugin">The path of the journal's section.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static GroupPlan Read(Config application, string plugin)
    {
        var owner = Owner(plugin);
        var mistakes = new List<string>();
        var section = application.GetValue(plugin);
        var own = new SettingReader(section, "raft", mistakes);
        var file = HoconFile.Load(own.Text("config-file"), mistakes);
        var config = RaftSection(section).WithFallback(file.Config).WithFallback(JournalDefaults.Raft)
            .WithFallback($"akka.loglevel = {application.GetString("akka.loglevel")}");
        var options = new RaftClientOptions { ListenOn = own.Text("client-host") };
        var raft = new SettingReader(config.GetValue("raft"), "raft", mistakes);
        var directory = DirectoryOf(own, raft);
        var members = raft.Has("members")
            ? raft.RequiredMembers("members", "{ id = n1, address = \"192.0.2.1:4051\" }")
            : [];
        var hasPeers = members.Count > 0 || raft.Has("servers");
        if (mistakes.Count == 0 && MistakeOfKind(raft, directory is not null, hasPeers) is { } mistake)
            mistakes.Add(mistake);
        var snapshotStore = plugin.Replace(".journal.", ".snapshot-store.", StringComparison.Ordinal);
        var mayBegin = own.Boolean("auto-initialize", true)
            && application.GetBoolean($"{snapshotStore}.auto-initialize", true);
        var mustNotBegin = !mayBegin && !raft.Boolean("join", false) && !raft.Has("servers");
        if (directory is not null && mustNotBegin && raft.Text("backup.restore") is null or "off"
            && !ReadOnlyDisk.NamesIn(directory).Any(name => SegmentHeader.TryParseName(name, out _)))
            mistakes.Add(
                $"auto-initialize is off, and {Path.GetFullPath(directory)} has no journal. Check the path "
                + "and its volume. If all volumes are lost, set backup.restore = latest, or set "
                + "auto-initialize = on to begin an empty journal.");
        SettingRules.Require(owner, mistakes);

        var isEmbedded = directory is not null && !hasPeers;
        var server = directory is null
            ? null
            : ReadServer(config, directory, TargetOf(own, raft), isEmbedded, mistakes);
        SettingRules.Require(owner, mistakes);
        if (server is not null && mustNotBegin && server.Settings.BackupRestore is not null)
            server = server with { Settings = server.Settings with { IsFoundedByRestoreOnly = true } };

        if (!raft.Has("client.seeds"))
            foreach (var member in members) options.Seeds.Add(member.Address);
        var client = server is null
            ? ClientPlan.ForOwnSystem(options, "raft", server: null, mistakes, config)
            : ClientPlan.ForOwnSystem(options, server.Settings.Group.Value, server, mistakes);
        SettingRules.Require(owner, mistakes);
        return new(server, client! with { File = file }, isEmbedded);
    }

    // A relative path in config-file starts at that file's directory.
    private static string? TargetOf(SettingReader section, SettingReader merged) =>
        !section.Has("backup.target") && section.Text("config-file") is { } file
            ? PathRules.TargetFrom(RaftConfigFile.HomeOf(file), merged.Text("backup.target"))
            : null;

    private static ServerPlan? ReadServer(
        Config config, string directory, string? target, bool isEmbedded, List<string> mistakes)
    {
        var options = new RaftOptions
        {
            DataDirectory = directory,
            BackupTarget = target,
            StateMachine = () => new JournalMachine(),
        };
        if (isEmbedded)
            (options.Server, options.Members[EmbeddedId]) = (EmbeddedId, EmbeddedAddress.Placeholder);
        return ServerPlan.ForOwnSystem(options, "raft", mistakes, config);
    }

    // A node that was meant to use a cluster must not start a journal of its own.
    private static string? MistakeOfKind(SettingReader raft, bool hasDirectory, bool hasMembers)
    {
        var hasSeeds = raft.Has("client.seeds");
        var listens = raft.Text("listen") is not null || raft.Text("listen-clients") is not null;
        return (hasDirectory, hasMembers) switch
        {
            (false, _) when raft.Text("id") is not null =>
                "id is set, but data-directory is not. Set it for a server, or remove id for a client.",
            (false, false) when !hasSeeds =>
                "No setting says where the journal is. Set data-directory for an embedded server, or "
                + "client.seeds for the servers of a cluster.",
            (true, false) when raft.Text("id") is not (null or EmbeddedId) =>
                "id is set, but members is not. Set the members of the cluster, or remove id for an "
                + $"embedded server, which is {EmbeddedId}.",
            (true, false) when hasSeeds || listens || raft.Boolean("join", false) =>
                "data-directory without members starts an embedded server, which has no port and no use for "
                + "client.seeds, join or listen. Set id and members for a server of a cluster, or remove "
                + "data-directory for a client.",
            _ => null,
        };
    }

    // Every other key is left in, so that a misspelt one is a mistake.
    private static Config RaftSection(HoconValue? section)
    {
        var raft = HoconTree.EmptySection();
        foreach (var (key, value) in section?.GetObject()?.Items ?? [])
            if (!PluginKeys.Contains(key)) raft.GetObject().Items[key] = value;
        return raft.AtKey("raft");
    }
}
