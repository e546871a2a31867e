using Akka.Persistence.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster.Groups;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>
/// The options of <c>WithRaftCluster</c>. They override the section <c>akka.raft-cluster</c> of the
/// application's HOCON, which in turn overrides <see cref="ConfigFile"/>.
/// </summary>
public sealed class RaftClusterOptions
{
    // Rejects empty values. Otherwise an empty variable would turn a server into a client, or each instance
    // into a cluster of its own.
    private static readonly OptionTable<RaftClusterOptions> Table = new OptionTable<RaftClusterOptions>()
        .Text(
            "data-directory", o => o.DataDirectory, (o, x) => o.DataDirectory = x,
            ifEmpty: "Name the directory, or remove the setting for a client.")
        .List(
            "servers", o => o.Servers,
            ifEmpty: "List the servers' addresses, also if there is only one.")
        .Text("address", o => o.Address, (o, x) => o.Address = x)
        .Text("listen", o => o.Listen, (o, x) => o.Listen = x)
        .Text("cluster-id", o => o.Cluster, (o, x) => o.Cluster = x)
        .Text("config-file", o => o.ConfigFile, (o, x) => o.ConfigFile = x)
        .Text("backup.target", o => o.BackupTarget, (o, x) => o.BackupTarget = x)
        .Text("backup.restore", o => o.BackupRestore, (o, x) => o.BackupRestore = x)
        .Text("initialize-until", o => o.InitializeUntil, (o, x) => o.InitializeUntil = x)
        .Switch("auto-initialize", o => o.AutoInitialize, (o, x) => o.AutoInitialize = x)
        .Switch(key: null, o => o.UseRaftTransport, (o, x) => o.UseRaftTransport = x)
        .Switch(SettingKeys.ReadBack, o => o.ReadBack, (o, x) => o.ReadBack = x)
        .Switch(ClusterPlan.RequireTls, o => o.RequireTls, (o, x) => o.RequireTls = x)
        .Switch(ClusterPlan.ClientOnly, o => o.ClientOnly, (o, x) => o.ClientOnly = x)
        .Text(key: null, o => o.Secret, (o, x) => o.Secret = x)
        .Text(key: null, o => o.SecretFile, (o, x) => o.SecretFile = x)
        .Value(o => EvenIfEmpty(SettingKeys.Secret, nameof(Secret), o.Secret))
        .Value(o => EvenIfEmpty(SettingKeys.SecretFile, nameof(SecretFile), o.SecretFile));

    private readonly SectionValues _configured = new();

    /// <summary>The directory of this node's servers; empty for a client.</summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// The Raft addresses of the nodes that host the servers: see <see cref="RaftNodeSettings.Servers"/>.
    /// Other nodes are clients. Default: none, for one embedded server, which only starts in Development.
    /// </summary>
    public IList<string> Servers { get; } = [];

    /// <summary>
    /// This node's Raft address. Default: the entry of <see cref="Servers"/> that names this machine.
    /// </summary>
    public string? Address { get; set; }

    /// <summary>The address to listen on, if it differs from <see cref="Address"/>.</summary>
    public string? Listen { get; set; }

    /// <summary>The cluster's name, which is stored with the data. Default: the actor system's.</summary>
    public string? Cluster { get; set; }

    /// <summary>A HOCON file with a section <c>raft</c>, for any other settings. Default: none.</summary>
    public string? ConfigFile { get; set; }

    /// <summary>
    /// Turns backups on for all groups: a folder that all servers share, or <c>s3://bucket/prefix</c>.
    /// Default: none.
    /// </summary>
    public string? BackupTarget { get; set; }

    /// <summary>See <see cref="RaftNodeSettings.BackupRestore"/>. Default: no restore.</summary>
    public string? BackupRestore { get; set; }

    /// <summary>See <see cref="RaftNodeSettings.InitializeUntil"/>. Default: no permit.</summary>
    public string? InitializeUntil { get; set; }

    /// <summary>
    /// If false, empty servers always wait for <c>raftakka-journal init</c>, also in Development or with
    /// <see cref="InitializeUntil"/>. True alone does not permit initialization. Default true.
    /// </summary>
    public bool? AutoInitialize { get; set; }

    /// <summary>
    /// Whether the journal refuses a value that Akka's JSON writes, but cannot read back. Default true.
    /// </summary>
    public bool? ReadBack { get; set; }

    /// <summary>
    /// Whether the application's Akka.Remote uses RaftAkka's transport, which takes less CPU time than
    /// DotNetty. Instances with and without it work together. With Akka's <c>enable-ssl</c>, the start fails.
    /// Default false, but true with a <see cref="Secret"/>.
    /// </summary>
    public bool? UseRaftTransport { get; set; }

    /// <summary>
    /// The output of <c>raftakka secret</c>, the same on all instances. It turns on mutual TLS for Raft's
    /// port and Akka.Remote's, and each holder is an administrator. To rotate it, list several with commas:
    /// the first signs, and all are trusted. The start fails with an empty text, with <c>raft.tls</c>, with
    /// Akka's <c>enable-ssl</c>, or if <see cref="UseRaftTransport"/> is false. Default: none.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>A file with the <see cref="Secret"/>, which is read at the start. Default: none.</summary>
    public string? SecretFile { get; set; }

    /// <summary>
    /// Whether the start fails if Raft's port or Akka.Remote's has no TLS and is not on loopback. If false,
    /// everyone who can connect may read and change all data. Default true.
    /// </summary>
    public bool? RequireTls { get; set; }

    /// <summary>
    /// Whether this process only calls a running cluster, as a script does. It joins no Akka cluster, ignores
    /// <see cref="DataDirectory"/>, and runs no server, handler, reminder, projection or view. Default false.
    /// </summary>
    public bool? ClientOnly { get; set; }

    /// <summary>Adds event adapters and a health check to the journal. Default: none.</summary>
    public Action<AkkaPersistenceJournalBuilder>? Journal { get; set; }

    /// <summary>These options as a source of settings.</summary>
    internal SettingValues Values => _configured.Below(Table.ValuesOf(this));

    /// <summary>Fills the options from a section, and returns the check that warns at the start.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    internal SectionCheck Read(IConfigurationSection section, IConfiguration? root = null)
    {
        Table.Bind(this, new SettingsSection(_configured, root))
            .Value("StopDelay", ClusterPlan.StopDelay).Value("ClientHost", "client-host")
            .OfGroup().Read(section);
        return new SectionCheck(section, _configured, root).RequireValidValues();
    }

    // Passes on even an empty value, so that validation rejects it: an empty variable must not turn TLS off.
    private static NamedValue? EvenIfEmpty(string key, string name, string? text) =>
        text is null ? null : new(key, name, HoconTree.FromText(text));
}
