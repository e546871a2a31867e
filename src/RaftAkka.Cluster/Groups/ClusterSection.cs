using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// The section <c>akka.raft-cluster</c>, which also has the options of <c>WithRaftCluster</c>. Its properties
/// are the settings that concern the whole node, from the section or else from its file.
/// </summary>
internal sealed class ClusterSection
{
    // A node under inspection is always a client that never connects, whatever the application configures,
    // because a build has neither the settings nor the DNS records of a deployment.
    private static readonly Config InspectedNode = $$"""
        {{ClusterPlan.Section}} {
          servers = ["127.0.0.1:1"], id = "", data-directory = "", address = "", listen = "", config-file = ""
          secret = off, secret-file = off
        }
        """;

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClusterSection(Config application, ConfigFiles? files = null)
    {
        if (Inspection.IsRunning) application = InspectedNode.WithFallback(application);

        var mistakes = new List<string>();
        var section = application.GetConfig(ClusterPlan.Section)?.Root;
        var own = new SettingReader(section, SettingKeys.Root, mistakes);

        var file = (files ?? new()).Load(own.Text("config-file"), mistakes);

        var top = SecretSettings.IsSet(application) ? new(application) : SettingValues.None;
        Secret = SecretAmong(SettingValues.InSection(section), file, top);

        // The empty defaults must not hide the values of the file.
        var chosen = SettingValues.InSection(section)
            .Without(key => key is ClusterPlan.StopDelay or ClusterPlan.RequireTls or ClusterPlan.ClientOnly
                || !own.Has(key));
        Values = new(new SettingLayers(Secret, chosen).Config);
        RequiresTls = own.Boolean(ClusterPlan.RequireTls, true);
        var inFile = new SettingReader(file.Section, SettingKeys.Root, mistakes);
        Servers = ServerList.Split(Source("servers").Texts("servers"));
        (ClusterId, Address, Listen) = (Text("cluster-id"), Text("address"), Text("listen"));
        IsClientOnly = own.Boolean(ClusterPlan.ClientOnly, false);
        DataDirectory = IsClientOnly ? null : GroupPlan.DirectoryOf(own, inFile, file.Home);
        Id = Source("id").Name("id", default, text => new ServerId(text));
        var journal = application.GetConfig(RaftPersistence.JournalPluginId)?.Root;
        MayBegin = own.Boolean("auto-initialize", true)
            && new SettingReader(journal, SettingKeys.Root, mistakes).Boolean("auto-initialize", true);

        mistakes.AddRange(ServerList.Mistakes(Servers, "raft.servers"));
        mistakes.AddRange(SettingRules.Address(Address, "raft.address"));
        mistakes.AddRange(SettingRules.Listen(Listen, "raft.listen"));
        mistakes.AddRange(((string[])["members", "group", "join", "client.seeds"])
            .Where(key => Source(key).Has(key))
            .Select(key => $"raft.{key} has no use here. Set only servers."));
        if (Servers.Count == 0 && IsClientOnly)
            mistakes.Add(
                "raft.servers is missing, and client-only needs it. An application without servers opens no "
                + "port, so give both the same list, such as 127.0.0.1:4051.");
        else if (Servers.Count == 0 && (DataDirectory is null || Address is not null))
            mistakes.Add(
                "raft.servers is missing. Set it, or set only data-directory for one embedded server.");
        SettingRules.Require(ClusterPlan.Owner, mistakes);

        SettingReader Source(string key) => own.Has(key) ? own : inFile;

        string? Text(string key) => Source(key).Text(key);
    }

    /// <summary>The values of the section for both groups.</summary>
    public SettingValues Values { get; }

    /// <summary>The two settings of the secret, for both groups and for Akka.Remote.</summary>
    public SettingValues Secret { get; }

    /// <summary>Whether each port that is not on loopback must have TLS.</summary>
    public bool RequiresTls { get; }

    /// <summary>Whether this process only calls its cluster, even on a machine with a server.</summary>
    public bool IsClientOnly { get; }

    public IReadOnlyList<string> Servers { get; }

    public string? ClusterId { get; }

    public string? Address { get; }

    public string? Listen { get; }

    public string? DataDirectory { get; }

    public ServerId Id { get; }

    /// <summary>Whether the servers may bootstrap a new journal if all of them are empty.</summary>
    public bool MayBegin { get; }

    // Takes both settings from the first source that has either, so that a secret overrides a secret-file in
    // a source of lower precedence.
    private static SettingValues SecretAmong(params SettingValues[] sources)
    {
        foreach (var section in sources.Select(source => source.Section))
            if (SettingKeys.OfSecret.Any(key => HoconTree.Find(section, key) is not null))
                return SettingValues.InSection(HoconTree.FromPaths(SettingKeys.OfSecret.Select(key =>
                    (key, HoconTree.Find(section, key) ?? HoconTree.FromText(SecretSettings.Off)))));
        return SettingValues.None;
    }
}
