using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Log;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tcp;

namespace RaftAkka.Persistence.Connections;

/// <summary>The resolved settings of a journal's configuration section.</summary>
/// <param name="Server">The server in this process; null if there is none.</param>
/// <param name="Client">The client.</param>
/// <param name="IsEmbedded">Whether the server is the group's only member, and has no port.</param>
internal sealed record GroupPlan(ServerPlan? Server, ClientPlan Client, bool IsEmbedded)
{
    public const string EmbeddedId = "n1";

    private static readonly HashSet<string> PluginKeys =
    [
        "config-file", "client-host", "event-adapters", "event-adapter-bindings", "auto-initialize",
        "max-concurrent-recoveries", ReadBackCheck.Setting, EmbeddedInCluster.Setting,
        .. Akka.Persistence.Persistence.DefaultConfig().GetValue("akka.persistence.journal-plugin-fallback")
            .GetObject().Items.Keys,
    ];

    /// <summary>
    /// The other group on the node's port, set by <see cref="Beside"/>; null if there is none.
    /// </summary>
    public GroupName? GroupBeside { get; private init; }

    /// <summary>
    /// The TLS rule for the server's ports. Its error messages name the settings of the hosting API in use.
    /// </summary>
    public TlsRule Tls { get; init; } = TlsRule.InHocon(Client.Config);

    /// <summary>Whether the <see cref="ReadBackCheck"/> is on.</summary>
    public bool ReadsBack { get; private init; }

    /// <summary>
    /// Whether the group starts while a tool inspects the application. Only a <see cref="TemporaryJournal"/>
    /// does.
    /// </summary>
    public bool RunsInInspection { get; init; }

    /// <summary>Tells the server who bootstraps its cluster; null to leave the plan unchanged.</summary>
    public GroupPlan FoundedBy(FounderKind? founder) => Server is null || founder is not { } kind
        ? this
        : this with { Server = Server with { Settings = Server.Settings with { Founder = kind } } };

    /// <summary>Makes a new group's counters start above those of any group that it replaces.</summary>
    public GroupPlan BeginningAsAfterLoss() => Server is null
        ? this
        : this with { Server = Server with { Settings = Server.Settings with { BeginsAsAfterLoss = true } } };

    /// <summary>Records which other group shares the node's port.</summary>
    public GroupPlan Beside(GroupPlan other) => this with { GroupBeside = other.Server?.Settings.Group };

    /// <summary>Tells the server which groups are restored together with it.</summary>
    public GroupPlan Within(NodePlan node) => Server is null
        ? this
        : this with { Server = Server with { Settings = node.WithSiblings(Server.Settings) } };

    /// <summary>Whether a section says where the journal is.</summary>
    public static bool IsSet(Config? section) =>
        ((string[])["data-directory", "config-file", "members", "servers", "client.seeds"])
        .Any(new SettingReader(section?.Root, "raft", []).Has);

    /// <summary>The name of a journal's section in messages.</summary>
    public static string Owner(string plugin) => $"The section {plugin} (here called raft)";

    /// <summary>The data directories of all journals that an application has settings for.</summary>
    public static IEnumerable<JournalDirectory> DirectoriesIn(Config application, ConfigFiles files)
    {
        var sections = application.GetValue("akka.persistence.journal")?.GetObject()?.Items.Values;
        foreach (var section in sections?.Where(section => section.IsObject()) ?? [])
        {
            var own = new SettingReader(section, "raft", []);
            var file = files.Load(own.Text("config-file"), []);
            if (DirectoryOf(own, new SettingReader(file.Section, "raft", []), file.Home) is { } directory)
                yield return new JournalDirectory(directory);
        }
    }

    /// <summary>
    /// The section's data directory, or else the one in its config file, resolved against <c>home</c>.
    /// </summary>
    public static string? DirectoryOf(SettingReader section, SettingReader file, string home) =>
        section.Text("data-directory")
        ?? (file.Text("data-directory") is { } inFile ? Path.Combine(home, inFile) : null);

    /// <summary>Resolves the settings of the journal section at a path in the application's HOCON.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static GroupPlan Read(Config application, string plugin, ConfigFiles? files = null) =>
        Create(plugin, [SectionOf(application, plugin, mayBegin: true)], application, files ?? new());

    /// <summary>
    /// A journal's section, with auto-initialize turned off if the caller or the snapshot store's section
    /// turns it off.
    /// </summary>
    public static SettingValues SectionOf(Config application, string plugin, bool mayBegin)
    {
        var section = SettingValues.InSection(application.GetValue(plugin));
        var snapshotStore = plugin.Replace(".journal.", ".snapshot-store.", StringComparison.Ordinal);
        return mayBegin && application.GetBoolean($"{snapshotStore}.auto-initialize", true)
            ? section
            : new(new SettingLayers(SettingValues.OfTexts(("auto-initialize", "off")), section).Config);
    }

    /// <summary>Resolves the settings of a server and its client, or of only a client.</summary>
    /// <param name="path">The path of the section in messages.</param>
    /// <param name="sections">Sources with the keys of a journal's section, highest priority first.</param>
    /// <param name="application">The application's configuration, for its log level.</param>
    /// <param name="files">Reads the file that a section names.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static GroupPlan Create(
        string path, IReadOnlyList<SettingValues> sections, Config application, ConfigFiles files)
    {
        var (owner, mistakes) = (Owner(path), new List<string>());
        var own = new SettingLayers(sections).Reader(mistakes);
        var file = files.Load(own.Text("config-file"), mistakes);
        var logLevel = $"akka.loglevel = {application.GetString("akka.loglevel")}";

        // Remove only the plugin's own keys, so that a misspelt key is reported as an error.
        SettingValues[] sources =
        [
            .. sections.Select(section => section.Without(PluginKeys.Contains)), file,
            SettingValues.OfApplication(JournalDefaults.Raft.WithFallback(logLevel)),
        ];
        var listenOn = own.Text("client-host");
        var readsBack = ReadsBackIn([.. sections, file], mistakes);
        var raft = new SettingLayers(sources).Reader(mistakes);
        var directory = DirectoryOf(own, raft, file.Home);
        var members = raft.Has("members")
            ? raft.RequiredMembers("members", "{ id = n1, address = \"192.0.2.1:4051\" }")
            : [];
        var hasPeers = members.Count > 0 || raft.Has("servers");
        if (mistakes.Count == 0 && MistakeOfKind(raft, directory is not null, hasPeers) is { } mistake)
            mistakes.Add(mistake);
        var mayBegin = own.Boolean("auto-initialize", true);
        var mustNotBegin = !mayBegin && !raft.Boolean("join", false) && !raft.Has("servers");
        if (directory is not null && mustNotBegin) RequireJournal(raft, directory, mistakes);
        SettingRules.Require(owner, mistakes);

        var isEmbedded = directory is not null && !hasPeers;
        var server = directory is null
            ? null
            : new NodePlanner([OfServer(directory, isEmbedded), .. sources], mistakes)
                .Server("raft", _ => new JournalMachine());
        SettingRules.Require(owner, mistakes);
        FounderKind? founder =
            mustNotBegin && server?.Settings.BackupRestore is not null ? FounderKind.RestoreOnly
            : mayBegin || isEmbedded ? null
            : FounderKind.Operator;

        string[] addresses = raft.Has("client.seeds") ? [] : [.. members.Select(member => member.Address)];
        var seeds = SettingValues.Of(NamedValue.Texts("client.seeds", "Seeds", addresses));
        var client = new NodePlanner(server is null ? [seeds, .. sources] : [seeds, server.Values], mistakes)
            .Client("raft", server?.Settings);
        SettingRules.Require(owner, mistakes);

        // Handlers run on the thread that completes a journal call, which must not be a socket's thread.
        client = client with { Settings = client.Settings with { IsCalledOnPool = true } };
        var calls = client.Settings with { PollsAtLeader = RequestFrame.IsReminderPoll };
        client = client with { Settings = calls };
        return new GroupPlan(server, client with { ListenOn = listenOn }, isEmbedded)
        {
            ReadsBack = readsBack,
        }.FoundedBy(founder);
    }

    // Skip sources without a value: the plugin's empty default must not hide a lower-priority source.
    private static bool ReadsBackIn(IEnumerable<SettingValues> sources, List<string> mistakes) =>
        new SettingLayers([.. sources.Where(source => source.Has(ReadBackCheck.Setting))])
            .Reader(mistakes).Boolean(ReadBackCheck.Setting, true);

    private static void RequireJournal(SettingReader raft, string directory, List<string> mistakes)
    {
        if (raft.Text("backup.restore") is null or "off"
            && !ReadOnlyDisk.NamesIn(directory).Any(name => SegmentHeader.TryParseName(name, out _)))
            mistakes.Add(
                $"auto-initialize is off, and {Path.GetFullPath(directory)} has no journal. Check the path "
                + "and its volume. If all volumes are lost, set backup.restore = latest. For a first start, "
                + "remove auto-initialize.");
    }

    private static SettingValues OfServer(string directory, bool isEmbedded)
    {
        var alone = new Dictionary<string, string> { [EmbeddedId] = EmbeddedAddress.Placeholder };
        return SettingValues.Of(
            NamedValue.Text("data-directory", "DataDirectory", directory),
            isEmbedded ? NamedValue.Text("id", "Server", EmbeddedId) : null,
            isEmbedded ? NamedValue.Members(alone) : null);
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
}
