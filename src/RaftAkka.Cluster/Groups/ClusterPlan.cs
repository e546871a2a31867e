using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Groups;

/// <summary>Resolves the settings of a node's two groups: the journal and the lease store.</summary>
internal sealed class ClusterPlan
{
    public const string Section = "akka.raft-cluster";
    public const string Owner = $"The section {Section} (here called raft)";
    public const string StopDelay = "stop-delay";
    public const string RequireTls = "require-tls";
    public const string ClientOnly = "client-only";
    public const string JournalFolder = JournalDirectory.JournalFolder;
    public const string StoreGroup = JournalDirectory.StoreFolder;

    private const string Plugin = RaftPersistence.JournalPluginId;

    private readonly Config _application;
    private readonly ConfigFiles _files;
    private readonly ClusterSection _section;
    private readonly NodeLocation _location;

    /// <param name="application">The configuration of the actor system.</param>
    /// <param name="systemName">The name of the actor system.</param>
    /// <param name="found">The location that <c>WithRaftCluster</c> has found; null if there is none.</param>
    /// <param name="files">
    /// Configuration files that the caller has already loaded; null to read them now.
    /// </param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClusterPlan(
        Config application, string systemName, NodeLocation? found = null, ConfigFiles? files = null)
    {
        _files = files ?? new();
        (_application, _section) = (application, new ClusterSection(application, _files));
        _location = found is not null && found.Fits(_section) ? found : new NodeLocation(_section);

        // Only an embedded node may take the cluster id from its data directory, because other nodes would
        // not know about it.
        var takesDefault = IsEmbedded && new ClusterDirectory(DataDirectory!).HasDefaultClusterId;
        ClusterId = _section.ClusterId ?? (takesDefault ? JournalDefaults.ClusterId : systemName);
    }

    public string ClusterId { get; }

    /// <inheritdoc cref="ClusterSection.RequiresTls"/>
    public bool RequiresTls => _section.RequiresTls;

    /// <inheritdoc cref="ClusterSection.IsClientOnly"/>
    public bool IsClientOnly => _section.IsClientOnly;

    /// <inheritdoc cref="NodeLocation.Address"/>
    public string? Address => _location.Address;

    /// <inheritdoc cref="NodeLocation.IsEmbedded"/>
    public bool IsEmbedded => _location.IsEmbedded;

    /// <inheritdoc cref="NodeLocation.IsListed"/>
    public bool IsListed => _location.IsListed;

    /// <inheritdoc cref="NodeLocation.DataDirectory"/>
    public string? DataDirectory => _location.DataDirectory;

    /// <summary>
    /// Whether this node bootstraps its groups if it has a <see cref="FoundingPermit"/> or restored data. It
    /// never does with a server list from DNS, because two servers that each see only some of the records
    /// would bootstrap two clusters.
    /// </summary>
    public bool MayFound => _section.MayBegin && IsListed && !_location.HasDnsNames;

    /// <summary>
    /// The fallback for the journal's section in the actor system. Akka and the application read it there.
    /// </summary>
    public Config JournalSection =>
        Decided(JournalFolder).At(Plugin).WithFallback(_section.Values.At(Plugin));

    private FounderKind? Founder =>
        MayFound ? FounderKind.Application : IsListed ? FounderKind.Operator : null;

    /// <summary>Resolves the settings of the lease store.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public GroupPlan PlanStore()
    {
        var ofStore = SettingValues.OfTexts(
            ("group", StoreGroup), ("tls.key-policy", typeof(KeyValuePolicy).AssemblyQualifiedName!));
        SettingValues[] sections = [ofStore, Decided(StoreGroup), _section.Values];
        return GroupPlan.Create(Section, sections, _application, _files)
            .FoundedBy(Founder).BeginningAsAfterLoss();
    }

    /// <summary>Resolves the settings of the journal. The journal's own section takes precedence.</summary>
    /// <param name="defaults">HOCON with a journal section that has the lowest precedence.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public GroupPlan PlanJournal(Config defaults)
    {
        // The plugin's empty defaults must not hide the values of the cluster's section.
        var own = GroupPlan.SectionOf(_application, Plugin, _section.MayBegin).Without(key =>
            key is "config-file" or "client-host"
            && string.IsNullOrEmpty(_application.GetString($"{Plugin}.{key}")));
        var weakest = SettingValues.InSection(defaults.GetConfig(Plugin)?.Root);
        SettingValues[] sections = [own, Decided(JournalFolder), _section.Values, weakest];
        return GroupPlan.Create(Plugin, sections, _application, _files).FoundedBy(Founder);
    }

    /// <summary>
    /// Rejects a data directory in which this node's servers would not find the user's existing journal.
    /// </summary>
    /// <returns>Warnings about other journals nearby.</returns>
    /// <exception cref="RaftConfigurationException">The message says how to fix it.</exception>
    public IReadOnlyList<string> CheckDirectory()
    {
        if (DataDirectory is null) return [];

        var directory = new ClusterDirectory(DataDirectory);
        var journal = new SettingReader(_application.GetValue(Plugin), SettingKeys.Root, []);
        var mistake = directory.MistakeOfPlace(GroupPlan.DirectoriesIn(_application, _files))
            ?? directory.MistakeOfIdentity(journal.Text("cluster-id") ?? ClusterId, IsEmbedded);
        if (mistake is not null) throw new RaftConfigurationException(Owner, [mistake]);

        return directory.Warnings(GroupPlan.DirectoriesIn(_application, _files));
    }

    private SettingValues Decided(string folder) => SettingValues.OfTexts(
        ("cluster-id", ClusterId),
        ("data-directory", DataDirectory is null ? "" : Path.Combine(DataDirectory, folder)),
        ("address", IsListed ? Address! : ""),
        ("listen", DataDirectory is null ? "" : _section.Listen ?? ""));
}
