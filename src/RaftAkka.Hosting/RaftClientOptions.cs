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
        get => _drainTimeout ?? TimeSpan.FromSeconds(5);
        set => _drainTimeout = value;
    }

    /// <summary>A HOCON file with more settings: those of Raft, TLS and Akka. Default: none.</summary>
    public string? ConfigFile { get; set; }

    /// <summary>Changes settings without a property here, after all other sources. Default: no changes.</summary>
    public Func<RaftClientSettings, RaftClientSettings>? Tune { get; set; }

    /// <summary>Values from the application's configuration for settings without a property here.</summary>
    internal SettingValues Configured { get; } = new();

    /// <summary>The mistakes in the application's configuration.</summary>
    internal List<string> Mistakes { get; } = [];

    /// <summary>Overrides options from the application's configuration with what is set here.</summary>
    internal void Override(RaftClientOptions configured)
    {
        if (Cluster is { Length: > 0 }) configured.Cluster = Cluster;
        if (Group is { Length: > 0 }) configured.Group = Group;
        if (ServerSystem is { Length: > 0 }) configured.ServerSystem = ServerSystem;
        if (ListenOn is { Length: > 0 }) configured.ListenOn = ListenOn;
        if (ConfigFile is { Length: > 0 }) configured.ConfigFile = ConfigFile;
        foreach (var seed in Seeds) configured.Seeds.Add(seed);
        (configured._drainTimeout, configured.Tune) = (_drainTimeout ?? configured._drainTimeout, Tune);
    }

    /// <summary>All values, by their keys in HOCON.</summary>
    internal SettingValues ToValues()
    {
        var values = Configured.Copy();
        values.AddIfSet("cluster-id", nameof(Cluster), Cluster);
        values.AddIfSet("group", nameof(Group), Group);
        values.AddIfSet("client.seeds", nameof(Seeds), Seeds);
        values.AddIfSet("client.server-system", nameof(ServerSystem), ServerSystem);
        return values;
    }
}
