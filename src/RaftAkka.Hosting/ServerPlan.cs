using Akka.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>What a hosted server starts with.</summary>
/// <param name="Settings">Its settings, which are valid.</param>
/// <param name="Machine">Creates its state machine.</param>
/// <param name="Config">The HOCON of all sources, for an actor system of its own.</param>
/// <param name="StopsApplicationOnFailure">Whether the application stops when the server fails.</param>
/// <param name="File">Its own file.</param>
internal sealed record ServerPlan(
    RaftNodeSettings Settings, Func<IServiceProvider, IStateMachine> Machine, Config Config,
    bool StopsApplicationOnFailure, HoconFile File)
{
    /// <summary>What is suspicious in the settings, but may be meant.</summary>
    public IEnumerable<string> Warnings => File.Warnings.Concat(SettingWarnings.Of(Config, Settings));

    /// <summary>Reads the options of a server in an actor system of its own.</summary>
    /// <param name="options">The options.</param>
    /// <param name="group">The group's name if no source has one.</param>
    /// <param name="mistakes">Gets all mistakes.</param>
    /// <param name="raftSection">The section <c>raft</c> of the application's HOCON; null if it does not apply.</param>
    /// <returns>The plan; null after a mistake.</returns>
    public static ServerPlan? ForOwnSystem(RaftOptions options, string group, List<string> mistakes, Config? raftSection = null)
    {
        if (!options.ConfigureRemoting)
            mistakes.Add("ConfigureRemoting is false without effect: this server has an actor system of its own.");
        var plan = Create(options, HoconFile.Load(options.ConfigFile, mistakes), raftSection, group, mistakes);
        HoconFile.CheckSystem(plan.Config, mistakes);
        return mistakes.Count == 0 ? plan : null;
    }

    /// <summary>Reads the options of a server in the application's actor system.</summary>
    /// <param name="options">The options.</param>
    /// <param name="application">The configuration of that actor system.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static ServerPlan ForApplicationSystem(RaftOptions options, Config application)
    {
        var mistakes = new List<string>();
        if (options.StopApplicationOnFailure)
            mistakes.Add("StopApplicationOnFailure needs services.AddRaft or WithRaft. Here, subscribe to RaftNodeFailed instead.");
        var file = HoconFile.Load(options.ConfigFile, mistakes, isForApplicationSystem: true);
        var plan = Create(options, file, application, "raft", mistakes);
        if (!options.ConfigureRemoting && (plan.Settings.Listen ?? plan.Settings.ListenClients) is not null)
            mistakes.Add("Listen and ListenClients have no effect while ConfigureRemoting is false. Configure Akka.Remote instead.");
        SettingRules.Require(nameof(RaftOptions), mistakes);
        return plan;
    }

    private static ServerPlan Create(
        RaftOptions options, HoconFile file, Config? application, string group, List<string> mistakes)
    {
        mistakes.AddRange(options.Mistakes);
        var layers = new SettingLayers(options.ToValues(), file.Config, server: null, application, mistakes);
        var defaults = new RaftNodeSettings
        {
            Cluster = default, Group = new GroupName(group), Server = default, Members = [], DataDirectory = "",
        };
        var settings = layers.Read(SettingTables.Node, defaults, options.Tune);
        var home = layers.IsFromFile("data-directory") && options.ConfigFile is { Length: > 0 }
            ? RaftConfigFile.HomeOf(options.ConfigFile)
            : "";
        if (settings.DataDirectory is { Length: > 0 } path && PathRules.Mistake(path, home) is { } mistake)
            mistakes.Add($"The data directory \"{path}\" {mistake}");
        else if (home.Length > 0)
            settings = settings with { DataDirectory = Path.GetFullPath(settings.DataDirectory, home) };
        if (layers.IsFromFile("backup.target") && options.ConfigFile is { Length: > 0 } configFile)
            settings = settings with
            {
                BackupTarget = PathRules.TargetFrom(RaftConfigFile.HomeOf(configFile), settings.BackupTarget),
            };

        if (options.Machine is null) mistakes.Add("StateMachine is missing: say what the cluster replicates.");
        try
        {
            if (mistakes.Count == 0) settings = new AddressSearch().Resolve(settings, nameof(RaftOptions));
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(e.Mistakes);
        }

        return new(settings, options.Machine!, layers.Config, options.StopApplicationOnFailure, file);
    }
}
