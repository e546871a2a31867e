using Akka.Persistence.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;

namespace RaftAkka.Persistence;

/// <summary>
/// The options of <c>WithRaftPersistence</c>. They take precedence over the journal's section in the
/// application's HOCON, which takes precedence over <see cref="ConfigFile"/>.
/// </summary>
public sealed class RaftPersistenceOptions
{
    // ifEmpty rejects empty values. Otherwise an empty environment variable would turn a server into a
    // client, or give each instance its own journal.
    private static readonly OptionTable<RaftPersistenceOptions> Table =
        new OptionTable<RaftPersistenceOptions>()
            .Text(
                "data-directory", o => o.DataDirectory, (o, x) => o.DataDirectory = x,
                ifEmpty: "Name the directory, or remove the setting for a client.")
            .Text("cluster-id", o => o.Cluster, (o, x) => o.Cluster = x)
            .Text("group", o => o.Group, (o, x) => o.Group = x)
            .Text("id", o => o.Server, (o, x) => o.Server = x)
            .Value(o => NamedValue.Members(o.Members))
            .List("servers", o => o.Servers, ifEmpty: "List the servers' addresses, or remove the setting.")
            .Text("address", o => o.Address, (o, x) => o.Address = x)
            .Value(o => NamedValue.Text("join", nameof(Join), o.Join ? "on" : null))
            .Text("listen", o => o.Listen, (o, x) => o.Listen = x)
            .List("client.seeds", o => o.Seeds, ifEmpty: "List the addresses, or remove the setting.")
            .Text("client-host", o => o.ClientHost, (o, x) => o.ClientHost = x)
            .Text("config-file", o => o.ConfigFile, (o, x) => o.ConfigFile = x)
            .Text("serializer", o => o.Serializer, (o, x) => o.Serializer = x)
            .Switch("auto-initialize", o => o.AutoInitialize, (o, x) => o.AutoInitialize = x)
            .Switch(SettingKeys.ReadBack, o => o.ReadBack, (o, x) => o.ReadBack = x)
            .Switch(EmbeddedInCluster.Setting, o => o.IsLocal, (o, x) => o.IsLocal = x)
            .Text("backup.target", o => o.BackupTarget, (o, x) => o.BackupTarget = x)
            .Text("backup.restore", o => o.BackupRestore, (o, x) => o.BackupRestore = x);

    private readonly SectionValues _configured = new();

    /// <summary>
    /// The data directory of the server in this process; empty for a client. Without <see cref="Members"/> or
    /// <see cref="Servers"/>, the server is embedded: it is the only member, and has no port.
    /// </summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// The cluster's name. It is stored with the data, and cannot change. Default <c>journal</c>.
    /// </summary>
    public string Cluster { get; set; } = "";

    /// <summary>
    /// The name of the Raft group. Groups that share a port need different names. Default <c>raft</c>.
    /// </summary>
    public string Group { get; set; } = "";

    /// <summary>This server's id, one of <see cref="Members"/>. An embedded server is <c>n1</c>.</summary>
    public string Server { get; set; } = "";

    /// <summary>The ids and addresses (<c>host:port</c>) of the servers, including this one.</summary>
    public IDictionary<string, string> Members { get; } =
        new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// In place of <see cref="Members"/> and <see cref="Server"/>: see
    /// <see cref="RaftNodeSettings.Servers"/>.
    /// </summary>
    public IList<string> Servers { get; } = [];

    /// <summary>This server's address: see <see cref="RaftNodeSettings.Address"/>.</summary>
    public string? Address { get; set; }

    /// <summary>
    /// Whether this server joins an existing cluster, and waits until it is added. Default false.
    /// </summary>
    public bool Join { get; set; }

    /// <summary>
    /// The address to listen on, if it differs from this server's in <see cref="Members"/>.
    /// </summary>
    public string? Listen { get; set; }

    /// <summary>
    /// For a client: the addresses of the servers. Default: <see cref="Members"/> or <see cref="Servers"/>.
    /// </summary>
    public IList<string> Seeds { get; } = [];

    /// <summary>
    /// A host on which the client listens, on a free port. Default: none, because answers come back over the
    /// client's own connections.
    /// </summary>
    public string? ClientHost { get; set; }

    /// <summary>
    /// A HOCON file with a section <c>raft</c>, for TLS and all other settings. Default: none.
    /// </summary>
    public string? ConfigFile { get; set; }

    /// <summary>
    /// The name of the serializer for events and snapshots whose types have no binding. Default: the one
    /// that is bound to <see cref="object"/>.
    /// </summary>
    public string? Serializer { get; set; }

    /// <summary>
    /// Whether a server may begin a new journal in an empty <see cref="DataDirectory"/>. Default true.
    /// </summary>
    public bool? AutoInitialize { get; set; }

    /// <summary>
    /// Whether the journal refuses a value that Akka's JSON writes, but cannot read back. Default true.
    /// </summary>
    public bool? ReadBack { get; set; }

    /// <summary>
    /// Turns backups on: a folder that all servers share, or <c>s3://bucket/prefix</c>. Default: none.
    /// </summary>
    public string? BackupTarget { get; set; }

    /// <summary>See <see cref="RaftNodeSettings.BackupRestore"/>. Default: no restore.</summary>
    public string? BackupRestore { get; set; }

    /// <summary>The last segment of the three plugins' HOCON paths. Default <c>raft</c>.</summary>
    public string Identifier { get; set; } = "raft";

    /// <summary>
    /// Whether actors use this journal and snapshot store unless they name others. Default true.
    /// </summary>
    public bool IsDefaultPlugin { get; set; } = true;

    /// <summary>
    /// Whether each member of an Akka cluster is meant to have an embedded journal of its own. Default false:
    /// an embedded journal fails its calls while the Akka cluster has a second member.
    /// </summary>
    public bool? IsLocal { get; set; }

    /// <summary>Adds event adapters and a health check to the journal. Default: none.</summary>
    /// <remarks>
    /// The health check sends a no-op write, or a read if the client lacks the role <c>write</c>. It reports
    /// degraded once the server in this process has failed, and while its backups fail.
    /// </remarks>
    public Action<AkkaPersistenceJournalBuilder>? Journal { get; set; }

    /// <summary>Adds a health check to the snapshot store. Default: none.</summary>
    public Action<AkkaPersistenceSnapshotBuilder>? SnapshotStore { get; set; }

    /// <summary>The path of the journal's section.</summary>
    internal string PluginId => $"akka.persistence.journal.{Identifier}";

    /// <summary>These options as a source of the journal's settings.</summary>
    internal SettingValues Values => _configured.Below(Table.ValuesOf(this));

    /// <summary>Fills the options from a section, and returns the check to run at startup.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    internal SectionCheck Read(IConfigurationSection section, IConfiguration? root = null)
    {
        Table.Bind(this, new SettingsSection(_configured, root))
            .Value(nameof(Join), "join").OfGroup().Read(section);
        return new SectionCheck(section, _configured, root).RequireValidValues();
    }
}
