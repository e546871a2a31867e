using Akka.Configuration;
using Akka.Persistence.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster.Groups;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>
/// The options of <c>WithRaftCluster</c>. They take precedence over the section <c>akka.raft-cluster</c> of
/// the application's HOCON, and that over <see cref="ConfigFile"/>.
/// </summary>
public sealed class RaftClusterOptions
{
    /// <summary>The directory of this node's servers; empty for a client.</summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// The Raft addresses of the nodes that host the servers: see <see cref="RaftNodeSettings.Servers"/>.
    /// Other nodes are clients. Default: none, for one embedded server.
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

    /// <summary>A HOCON file with a section <c>raft</c>, for TLS and other settings. Default: none.</summary>
    public string? ConfigFile { get; set; }

    /// <summary>
    /// Turns backups on for all groups: a folder that all servers share, or <c>s3://bucket/prefix</c>.
    /// Default: none.
    /// </summary>
    public string? BackupTarget { get; set; }

    /// <summary>See <see cref="RaftNodeSettings.BackupRestore"/>. Default: no restore.</summary>
    public string? BackupRestore { get; set; }

    /// <summary>Whether servers that are all empty begin a new journal. Default true.</summary>
    public bool? AutoInitialize { get; set; }

    /// <summary>Adds event adapters and a health check to the journal. Default: none.</summary>
    public Action<AkkaPersistenceJournalBuilder>? Journal { get; set; }

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    internal void Read(IConfigurationSection section)
    {
        var mistakes = new List<string>();
        new SettingsSection(new SettingValues(), mistakes)
            .Text(nameof(DataDirectory), SetDirectory)
            .Texts(nameof(Servers), AddServers)
            .Text(nameof(Address), text => Address = text)
            .Text(nameof(Listen), text => Listen = text)
            .Text(nameof(Cluster), text => Cluster = text)
            .Text(nameof(ConfigFile), text => ConfigFile = text)
            .Text(nameof(BackupTarget), text => BackupTarget = text)
            .Text(nameof(BackupRestore), text => BackupRestore = text)
            .Switch(nameof(AutoInitialize), isOn => AutoInitialize = isOn)
            .Read(section);
        SettingRules.Require($"The section {section.Path}", mistakes);

        // After an empty variable, a server would become a client.
        void SetDirectory(string text)
        {
            DataDirectory = text;
            if (text.Length == 0)
                mistakes.Add(
                    $"{section.Path}:{nameof(DataDirectory)} is empty. Name the directory, or remove the "
                    + "setting for a client.");
        }

        // After an empty variable, each copy would be a cluster of its own.
        void AddServers(string[] texts)
        {
            foreach (var server in ServerList.Split(texts)) Servers.Add(server);
            if (Servers.Count == 0)
                mistakes.Add(
                    $"{section.Path}:{nameof(Servers)} is empty. List the servers' addresses, or remove the "
                    + "setting for one embedded server.");
        }
    }

    internal Config ToSection()
    {
        var values = new SettingValues();
        values.AddIfSet("data-directory", nameof(DataDirectory), DataDirectory);
        values.AddIfSet("backup.target", nameof(BackupTarget), BackupTarget);
        values.AddIfSet("backup.restore", nameof(BackupRestore), BackupRestore);
        values.AddIfSet("servers", nameof(Servers), Servers);
        values.AddIfSet("address", nameof(Address), Address);
        values.AddIfSet("listen", nameof(Listen), Listen);
        values.AddIfSet("cluster-id", nameof(Cluster), Cluster);
        values.AddIfSet("config-file", nameof(ConfigFile), ConfigFile);
        if (AutoInitialize is { } isOn)
            values.Add("auto-initialize", nameof(AutoInitialize), isOn ? "on" : "off");
        return HoconTree.FromPaths([(ClusterPlan.Section, values.Config.GetValue("raft"))]).ToConfig();
    }
}
