using Akka.Configuration;
using RaftAkka.Hosting.Configuration;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>What a hosted client starts with.</summary>
/// <param name="Settings">Its settings, which are valid.</param>
/// <param name="Config">The HOCON of all sources.</param>
/// <param name="DrainTimeout">How long a stopping client waits for results.</param>
/// <param name="ListenOn">The host to listen on; null for none.</param>
internal sealed record ClientPlan(RaftClientSettings Settings, Config Config, TimeSpan DrainTimeout, string? ListenOn)
{
    /// <summary>What is suspicious in the settings, but may be meant.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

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
        var warnings = new List<string>();
        var file = HoconFile.Load(options.ConfigFile, mistakes, warnings);
        var hocon = (file.IsEmpty, server) switch
        {
            (_, null) => file,
            (true, _) => server.Config,
            _ => file.WithFallback(server.Config),
        };
        var layers = SettingLayers.OverApplication(options.ToValues(), hocon, raftSection);
        var settings = layers.Read(SettingTables.Client, Defaults(group, server), options.Tune);
        mistakes.AddRange([.. MistakesIn(options), .. layers.Mistakes]);
        HoconFile.CheckSystem(layers.Config, mistakes);
        if (server is null && mistakes.Count == 0) CheckCertificate(layers.Config, mistakes);
        return mistakes.Count == 0 ? Create(settings, layers.Config, options, warnings) : null;
    }

    /// <summary>Reads the options of a client in the application's actor system.</summary>
    /// <param name="options">The options.</param>
    /// <param name="application">The configuration of that actor system.</param>
    /// <param name="system">The name of that actor system; null if it is not known yet.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static ClientPlan ForApplicationSystem(RaftClientOptions options, Config application, string? system)
    {
        var mistakes = MistakesIn(options);
        var warnings = new List<string>();
        var file = HoconFile.LoadForApplicationSystem(options.ConfigFile, mistakes, warnings);
        var layers = SettingLayers.OverApplication(options.ToValues(), file, application);
        var defaults = Defaults("raft", server: null);
        if (system is not null) defaults = defaults with { ServerSystem = system };
        var settings = layers.Read(SettingTables.Client, defaults, options.Tune);
        SettingRules.Require(nameof(RaftClientOptions), [.. mistakes, .. layers.Mistakes]);
        return Create(settings, layers.Config, options, warnings);
    }

    /// <summary>The group that a client's own sources name. Their mistakes are reported when the whole plan is read.</summary>
    public static string GroupOf(RaftClientOptions options, Config raftSection, string usual)
    {
        var layers = SettingLayers.OverApplication(options.ToValues(), HoconFile.Load(options.ConfigFile, [], []), raftSection);
        return layers.Read(SettingTables.Client, Defaults(usual, server: null), tune: null).Group.Value ?? usual;
    }

    private static ClientPlan Create(
        RaftClientSettings settings, Config config, RaftClientOptions options, List<string> warnings) =>
        new(settings, config, options.DrainTimeout, options.ListenOn)
        {
            Warnings = [.. warnings, .. SettingWarnings.Of(config)],
        };

    private static void CheckCertificate(Config config, List<string> mistakes)
    {
        try
        {
            TlsCheck.Run(config, server: null, DateTimeOffset.UtcNow);
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(e.Mistakes);
        }
    }

    private static List<string> MistakesIn(RaftClientOptions options)
    {
        var mistakes = new List<string>(options.Mistakes);
        if (options.DrainTimeout < TimeSpan.Zero) mistakes.Add($"DrainTimeout is {options.DrainTimeout}; expected 0 or more.");
        return mistakes;
    }

    private static RaftClientSettings Defaults(string group, ServerPlan? server) => server is null
        ? new RaftClientSettings { Cluster = default, Group = new GroupName(group), Seeds = [] }
        : new RaftClientSettings
        {
            Cluster = server.Settings.Cluster,
            Group = server.Settings.Group,
            Seeds = [.. server.Settings.Members.Select(member => member.Address)],
        };
}
