using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosts;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>
/// Gives <see cref="NodePlanner"/> the sources of <see cref="RaftOptions"/> and
/// <see cref="RaftClientOptions"/>: the options, their file, a client's server, and the application's HOCON.
/// </summary>
internal static class OptionPlans
{
    /// <summary>Plans a server in an actor system of its own.</summary>
    /// <param name="options">The options from code, and perhaps others from the configuration.</param>
    /// <param name="group">The group's name if no source has one.</param>
    /// <param name="mistakes">Gets all mistakes.</param>
    /// <param name="raftSection">The section <c>raft</c> of the application's HOCON, if it applies.</param>
    /// <param name="files">The files of a larger plan; null to read them now.</param>
    /// <returns>The plan; null after a mistake.</returns>
    public static ServerPlan? Server(
        IReadOnlyList<RaftOptions> options, string group, List<string> mistakes, Config? raftSection = null,
        ConfigFiles? files = null)
    {
        if (!options[0].ConfigureRemoting)
            mistakes.Add(
                "ConfigureRemoting is false without effect: this server has an actor system of its own.");
        var file = (files ?? new()).Load(FirstSet(options.Select(one => one.ConfigFile)), mistakes);
        var plan = new NodePlanner(Sources(options, file, raftSection, mistakes), mistakes)
            .Server(group, options[0].Machine, options[0].Tune);
        return mistakes.Count == 0
            ? plan with { StopsApplicationOnFailure = options.Any(one => one.StopApplicationOnFailure) }
            : null;
    }

    /// <summary>Plans a client in an actor system of its own.</summary>
    /// <param name="options">The options from code, and perhaps others from the configuration.</param>
    /// <param name="group">The group's name if no source has one.</param>
    /// <param name="server">The server that is hosted with the client; null if there is none.</param>
    /// <param name="mistakes">Gets all mistakes.</param>
    /// <param name="raftSection">The section <c>raft</c> of the application's HOCON, if it applies.</param>
    /// <param name="files">The files of a larger plan; null to read them now.</param>
    /// <returns>The plan; null after a mistake.</returns>
    public static ClientPlan? Client(
        IReadOnlyList<RaftClientOptions> options, string group, ServerPlan? server, List<string> mistakes,
        Config? raftSection = null, ConfigFiles? files = null)
    {
        var file = (files ?? new()).Load(FirstSet(options.Select(one => one.ConfigFile)), mistakes);
        var plan = new NodePlanner(Sources(options, file, server, raftSection, mistakes), mistakes)
            .Client(group, server?.Settings, options[0].Tune);
        return mistakes.Count == 0 ? WithHostOptions(plan, options) : null;
    }

    /// <summary>The group that a client's own sources name. Its plan reports their mistakes.</summary>
    public static string GroupOf(
        IReadOnlyList<RaftClientOptions> options, Config raftSection, string usual, ConfigFiles files)
    {
        var file = files.Load(FirstSet(options.Select(one => one.ConfigFile)), []);
        var sources = Sources(options, file, server: null, raftSection, mistakes: []);
        return new NodePlanner(sources, mistakes: []) { HasOwnSystem = false }
            .Client(usual, server: null).Settings.Group.Value ?? usual;
    }

    /// <summary>Plans a server in the application's actor system, which has this configuration.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static ServerPlan SharedServer(RaftOptions options, Config application, ConfigFiles? files = null)
    {
        var mistakes = new List<string>();
        if (options.StopApplicationOnFailure)
            mistakes.Add(
                "StopApplicationOnFailure needs services.AddRaft or WithRaft. Here, subscribe to "
                + "RaftNodeFailed instead.");
        var file = SharedFile(options.ConfigFile, files ?? new(), mistakes);
        var sources = Sources([options], file, application, mistakes);
        var plan = new NodePlanner(sources, mistakes) { HasOwnSystem = false }
            .Server("raft", options.Machine, options.Tune);
        if (!options.ConfigureRemoting && (plan.Settings.Listen ?? plan.Settings.ListenClients) is not null)
            mistakes.Add(
                "Listen and ListenClients have no effect while ConfigureRemoting is false. Configure "
                + "Akka.Remote instead.");
        SettingRules.Require(nameof(RaftOptions), mistakes);
        return plan;
    }

    /// <summary>Plans a client in the application's actor system.</summary>
    /// <param name="options">The options.</param>
    /// <param name="application">The configuration of that actor system.</param>
    /// <param name="system">The name of that actor system; null if it is not known yet.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static ClientPlan SharedClient(RaftClientOptions options, Config application, string? system)
    {
        var mistakes = new List<string>();
        var file = SharedFile(options.ConfigFile, new ConfigFiles(), mistakes);
        var sources = Sources([options], file, server: null, application, mistakes);
        var plan = new NodePlanner(sources, mistakes) { HasOwnSystem = false }
            .Client("raft", server: null, options.Tune, system);
        SettingRules.Require(nameof(RaftClientOptions), mistakes);
        return WithHostOptions(plan, [options]);
    }

    private static List<SettingValues> Sources(
        IReadOnlyList<RaftOptions> options, SettingValues file, Config? application, List<string> mistakes)
    {
        mistakes.AddRange(options.SelectMany(one => one.Configured.Mistakes));

        // With a file, the relative paths in the application's HOCON also start at its directory. Stored data
        // relies on that.
        var hocon = SettingValues.OfApplication(application) with { Home = file.Home };
        return [.. options.Select(one => one.Values), file, hocon];
    }

    private static List<SettingValues> Sources(
        IReadOnlyList<RaftClientOptions> options, SettingValues file, ServerPlan? server, Config? application,
        List<string> mistakes)
    {
        mistakes.AddRange(options.SelectMany(one => one.Configured.Mistakes));
        if (DrainTimeoutOf(options) is var drainTimeout && drainTimeout < TimeSpan.Zero)
            mistakes.Add($"DrainTimeout is {drainTimeout}; expected 0 or more.");
        return
        [
            .. options.Select(one => one.Values), file, server?.Values ?? SettingValues.None,
            SettingValues.OfApplication(application),
        ];
    }

    // The application's actor system takes none of its own settings from the file.
    private static SettingValues SharedFile(string? path, ConfigFiles files, List<string> mistakes)
    {
        var file = files.Load(path, mistakes);
        foreach (var section in HostSettings.Dispatchers.Prepend("akka").Where(file.Config.HasPath))
            mistakes.Add(
                $"{path}: the section {section} has no effect in the application's actor system. Add it "
                + "there with AddHocon.");
        return file;
    }

    private static ClientPlan WithHostOptions(ClientPlan plan, IReadOnlyList<RaftClientOptions> options) =>
        plan with
        {
            DrainTimeout = DrainTimeoutOf(options),
            ListenOn = FirstSet(options.Select(one => one.ListenOn)) ?? options[^1].ListenOn,
        };

    private static TimeSpan DrainTimeoutOf(IReadOnlyList<RaftClientOptions> options) =>
        (options.FirstOrDefault(one => one.HasDrainTimeout) ?? options[0]).DrainTimeout;

    private static string? FirstSet(IEnumerable<string?> texts) =>
        texts.FirstOrDefault(text => !string.IsNullOrEmpty(text));
}
