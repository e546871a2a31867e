using Akka.Persistence.Hosting;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;

namespace RaftAkka.Persistence;

/// <summary>
/// The options of <c>WithRaftPersistence</c>. They take precedence over the journal's section in the
/// application's HOCON, and that over <see cref="ConfigFile"/>.
/// </summary>
public sealed class RaftPersistenceOptions
{
    private static readonly OptionTable<RaftPersistenceOptions> Table =
        new OptionTable<RaftPersistenceOptions>()
            .Text("data-directory", o => o.DataDirectory)
            .Text("cluster-id", o => o.Cluster)
            .Text("group", o => o.Group)
            .Text("id", o => o.Server)
            .Value(o => NamedValue.Members(o.Members))
            .List("servers", o => o.Servers)
            .Text("address", o => o.Address)
            .Value(o => NamedValue.Text("join", nameof(Join), o.Join ? "on" : null))
            .Text("listen", o => o.Listen)
            .List("client.seeds", o => o.Seeds)
            .Text("client-host", o => o.ClientHost)
            .Text("config-file", o => o.ConfigFile)
            .Text("serializer", o => o.Serializer)
            .Switch("auto-initialize", o => o.AutoInitialize)
            .Text("backup.target", o => o.BackupTarget)
            .Text("backup.restore", o => o.BackupRestore);

    /// <summary>
    /// The directory of the server in this process; empty for a client. Without <see cref="Members"/> or
    /// <see cref="Servers"/>, the server is embedded: it is alone, and has no port.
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
    /// Turns backups on: a folder that all servers share, or <c>s3://bucket/prefix</c>. Default: none.
    /// </summary>
    public string? BackupTarget { get; set; }

    /// <summary>See <see cref="RaftNodeSettings.BackupRestore"/>. Default: no restore.</summary>
    public string? BackupRestore { get; set; }

    /// <summary>The last word in the paths of the three plugins. Default <c>raft</c>.</summary>
    public string Identifier { get; set; } = "raft";

    /// <summary>
    /// Whether actors use this journal and snapshot store unless they name others. Default true.
    /// </summary>
    public bool IsDefaultPlugin { get; set; } = true;

    /// <summary>Adds event adapters and a health check to the journal. Default: none.</summary>
    /// <remarks>
    /// The health check sends a write that changes nothing; without the role <c>write</c>, a read. It is
    /// degraded once the server in this process has failed, and while its backups fail.
    /// </remarks>
    public Action<AkkaPersistenceJournalBuilder>? Journal { get; set; }

    /// <summary>Adds a health check to the snapshot store. Default: none.</summary>
    public Action<AkkaPersistenceSnapshotBuilder>? SnapshotStore { get; set; }

    /// <summary>These options as a source of the journal's settings.</summary>
    internal SettingValues Values => SettingValues.Of(Table.ValuesOf(this));
}
