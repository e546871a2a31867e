using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>What a hosted client starts with.</summary>
/// <param name="Settings">Its settings, which are valid.</param>
/// <param name="Config">The HOCON of all sources.</param>
/// <param name="DrainTimeout">How long a stopping client waits for results.</param>
/// <param name="ListenOn">The host to listen on; null for none.</param>
/// <param name="File">Its own file.</param>
internal sealed record ClientPlan(
    RaftClientSettings Settings, Config Config, TimeSpan DrainTimeout, string? ListenOn, HoconFile File)
{
    /// <summary>What is suspicious in the settings, but may be meant.</summary>
    public IEnumerable<string> Warnings => File.Warnings.Concat(SettingWarnings.Of(Config));

    /// <summary>Reads the options of a client in an actor system of its own.</summary>
    /// <param name="options">The options.</param>
    /// <param name="group">The group's name if no source has one.</param>
    /// <param name="server">The server that is hosted with the client; null if there is none.</param>
    /// <param name="mistakes">Gets all mistakes.</param>
    /// <param name="raftSection">The section <c>raft</c> of the application's HOCON; null if it does not apply.</param>
    /// <returns>The plan; null after a mistake.</returns>
    public static ClientPlan? ForOwnSystem(
        RaftClientOptions options, string group, ServerPlan? server, List<string> mistakes, Config? raftSection = null)
    {
        var file = HoconFile.Load(options.ConfigFile, mistakes);
        var plan = Create(options, file, server?.Config, raftSection, Defaults(group, server), mistakes);
        HoconFile.CheckSystem(plan.Config, mistakes, isLoneClient: server is null);
        return mistakes.Count == 0 ? plan : null;
    }

    /// <summary>Reads the options of a client in the application's actor system.</summary>
    /// <param name="options">The options.</param>
    /// <param name="application">The configuration of that actor system.</param>
    /// <param name="system">The name of that actor system; null if it is not known yet.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static ClientPlan ForApplicationSystem(RaftClientOptions options, Config application, string? system)
    {
        var mistakes = new List<string>();
        var file = HoconFile.Load(options.ConfigFile, mistakes, isForApplicationSystem: true);
        var defaults = Defaults("raft", server: null);
        if (system is not null) defaults = defaults with { ServerSystem = system };
        var plan = Create(options, file, server: null, application, defaults, mistakes);
        SettingRules.Require(nameof(RaftClientOptions), mistakes);
        return plan;
    }

    /// <summary>The group that a client's own sources name. Their mistakes are reported when the whole plan is read.</summary>
    public static string GroupOf(RaftClientOptions options, Config raftSection, string usual) =>
        new SettingLayers(options.ToValues(), HoconFile.Load(options.ConfigFile, []).Config, null, raftSection, [])
            .Read(SettingTables.Client, Defaults(usual, server: null), tune: null).Group.Value ?? usual;

    private static ClientPlan Create(
        RaftClientOptions options, HoconFile file, Config? server, Config? application,
        RaftClientSettings defaults, List<string> mistakes)
    {
        mistakes.AddRange(options.Mistakes);
        if (options.DrainTimeout < TimeSpan.Zero) mistakes.Add($"DrainTimeout is {options.DrainTimeout}; expected 0 or more.");
        var layers = new SettingLayers(options.ToValues(), file.Config, server, application, mistakes);
        var raft = new SettingReader(HoconTree.Find(layers.Config.Root, SettingKeys.Root), SettingKeys.Root, mistakes);
        if (defaults.Seeds.Count == 0) defaults = defaults with { Seeds = raft.SeedsOfServers() ?? [] };
        var settings = layers.Read(SettingTables.Client, defaults, options.Tune);
        return new(settings, layers.Config, options.DrainTimeout, options.ListenOn, file);
    }

    private static RaftClientSettings Defaults(string group, ServerPlan? server) => server is null
        ? new RaftClientSettings { Cluster = default, Group = new GroupName(group), Seeds = [] }
        : new RaftClientSettings
        {
            Cluster = server.Settings.Cluster,
            Group = server.Settings.Group,
            Seeds = server.Settings.Seeds,
        };
}
