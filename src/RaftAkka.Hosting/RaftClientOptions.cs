using Microsoft.Extensions.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>
/// The options of a hosted client. A setting has the value of the first of these sources that has one: code, the section
/// <c>Raft:Client</c> of the application's configuration, <see cref="ConfigFile"/>, the server that <c>AddRaft</c> hosts with
/// the client, the default.
/// </summary>
public sealed class RaftClientOptions
{
    private static readonly OptionTable<RaftClientOptions> Table = new OptionTable<RaftClientOptions>()
        .Text("cluster-id", o => o.Cluster, (o, x) => o.Cluster = x)
        .Text("group", o => o.Group, (o, x) => o.Group = x)
        .List("client.seeds", o => o.Seeds)
        .Text("client.server-system", o => o.ServerSystem, (o, x) => o.ServerSystem = x)
        .Text(key: null, o => o.ListenOn, (o, x) => o.ListenOn = x)
        .Text(key: null, o => o.ConfigFile, (o, x) => o.ConfigFile = x)
        .Duration(nameof(DrainTimeout), (o, x) => o.DrainTimeout = x);

    private TimeSpan? _drainTimeout;

    /// <summary>The cluster's name: see <see cref="RaftClientSettings.Cluster"/>. Required without a server.</summary>
    public string Cluster { get; set; } = "";

    /// <summary>
    /// The name of the Raft group. Default: the name in <c>AddRaftClient</c>, or <c>raft</c> if there is none.
    /// </summary>
    public string Group { get; set; } = "";

    /// <summary>
    /// The addresses (<c>host:port</c>) of one or more servers, from which the client learns the others. Required without a
    /// server.
    /// </summary>
    public IList<string> Seeds { get; } = [];

    /// <summary>
    /// The name of the servers' actor system. Default <c>raftakka</c>; for <c>WithRaftClientInSharedSystem</c>, the name of its actor
    /// system.
    /// </summary>
    public string? ServerSystem { get; set; }

    /// <summary>
    /// A host on which the client listens, on a free port. Default: none, because answers come back over the client's own
    /// connections; for <c>WithRaftClientInSharedSystem</c>, remoting stays as the application has configured it.
    /// </summary>
    public string? ListenOn { get; set; }

    /// <summary>
    /// How long a stopping application waits for the results of calls in flight. A call without a result then ends as not
    /// applied or unknown. Default 5 s.
    /// </summary>
    public TimeSpan DrainTimeout
    {
        get => _drainTimeout ?? ClientPlan.DefaultDrainTimeout;
        set => _drainTimeout = value;
    }

    /// <summary>A HOCON file with more settings: those of Raft, TLS and Akka. Default: none.</summary>
    public string? ConfigFile { get; set; }

    /// <summary>Changes settings without a property here, after all other sources. Default: no changes.</summary>
    public Func<RaftClientSettings, RaftClientSettings>? Tune { get; set; }

    /// <summary>What the application's configuration has given, besides the properties.</summary>
    internal SectionValues Configured { get; } = new();

    /// <summary>These options as a source of settings.</summary>
    internal SettingValues Values => Configured.Below(Table.ValuesOf(this));

    internal bool HasDrainTimeout => _drainTimeout is not null;

    /// <summary>Fills the options from their section.</summary>
    internal RaftClientOptions Read(IConfigurationSection section, IConfiguration? root)
    {
        Table.Bind(this, new SettingsSection(Configured, root)).OfClient().Read(section);
        if (root is not null) Configured.CheckSources(root);
        return this;
    }
}
