using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Resolves sources of settings into plans: the final settings of a node's servers and clients. All hosting
/// APIs use this class, each with its own list of sources. <see cref="SettingTables"/> has a row for each
/// setting.
/// </summary>
/// <param name="sources">The sources, highest priority first.</param>
/// <param name="mistakes">Collects all mistakes. A plan is only valid if there are none.</param>
internal sealed class NodePlanner(IReadOnlyList<SettingValues> sources, List<string> mistakes)
{
    private const string DataDirectory = "data-directory";

    private readonly IReadOnlyList<SettingValues> _sources = sources;
    private readonly SettingLayers _layers = new(sources);

    /// <summary>
    /// False if Raft runs in the application's actor system, whose Akka settings are not validated here.
    /// </summary>
    public bool HasOwnSystem { get; init; } = true;

    /// <summary>
    /// False if the user has no options in code. Errors then show a missing setting's key, not its property.
    /// </summary>
    public bool HasOptions { get; init; } = true;

    /// <summary>Resolves a hosted server's settings, and finds its own entry in
    /// <c>raft.servers</c>.</summary>
    /// <param name="group">The group's name if no source has one.</param>
    /// <param name="machine">Creates the state machine; null if the user has chosen none.</param>
    /// <param name="tune">Changes the settings after all sources; null for no changes.</param>
    public ServerPlan Server(
        string group, Func<IServiceProvider, IStateMachine>? machine,
        Func<RaftNodeSettings, RaftNodeSettings>? tune = null)
    {
        var settings = ServerSettings(group, tune);
        if (settings.DataDirectory is { Length: > 0 } path && DirectoryMistake(path) is { } mistake)
            mistakes.Add($"The data directory \"{path}\" {mistake}");
        else
            settings = WithFullDirectory(settings);

        if (machine is null) mistakes.Add("StateMachine is missing: say what the cluster replicates.");
        try
        {
            if (mistakes.Count == 0) settings = new AddressSearch().Resolve(settings, "RaftOptions");
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(e.Mistakes);
        }

        if (HasOwnSystem) OwnSystemRules.Check(_layers.Config, isLoneClient: false, mistakes);
        return new(settings, machine!, _layers.Config, _layers.Warnings);
    }

    /// <summary>Resolves a hosted client's settings.</summary>
    /// <param name="group">The group's name if no source has one.</param>
    /// <param name="server">The server that is hosted with the client; null if there is none.</param>
    /// <param name="tune">Changes the settings after all sources; null for no changes.</param>
    /// <param name="serverSystem">The name of the servers' actor system, if it is not the default.</param>
    public ClientPlan Client(
        string group, RaftNodeSettings? server, Func<RaftClientSettings, RaftClientSettings>? tune = null,
        string? serverSystem = null)
    {
        var raft = _layers.Reader(mistakes);
        var usual = new RaftClientSettings
        {
            Cluster = server?.Cluster ?? default,
            Group = server?.Group ?? new GroupName(group),
            Seeds = server?.Seeds ?? raft.SeedsOfServers() ?? [],
        };
        if (serverSystem is not null) usual = usual with { ServerSystem = serverSystem };

        var settings = Read(SettingTables.Client, usual, tune);
        RefuseLostValues(isTuned: tune is not null, lacksBackups: false);
        if (HasOwnSystem) OwnSystemRules.Check(_layers.Config, isLoneClient: server is null, mistakes);
        return new(settings, _layers.Config, _layers.Warnings);
    }

    /// <summary>A server's settings, with the data directory not yet made absolute.</summary>
    public RaftNodeSettings ServerSettings(
        string group, Func<RaftNodeSettings, RaftNodeSettings>? tune = null)
    {
        var home = _layers.HomeOf(EmptyTarget.Key);
        var server = Read(SettingTables.Node, UsualServer(group), read =>
        {
            var settings = tune is null ? read : tune(read);
            return settings with { BackupTarget = TargetRules.Resolve(settings.BackupTarget, home) };
        });
        if (server.BackupTarget is null) mistakes.AddRange(EmptyTarget.Mistakes(_sources));
        RefuseLostValues(isTuned: tune is not null, lacksBackups: server.BackupTarget is null);
        return server;
    }

    /// <summary>Why a data directory is unusable, as the end of a sentence; null if it is usable.</summary>
    public string? DirectoryMistake(string path) => PathRules.Mistake(path, _layers.HomeOf(DataDirectory));

    /// <summary>Resolves a relative data directory from a file against that file's directory.</summary>
    public RaftNodeSettings WithFullDirectory(RaftNodeSettings settings) =>
        _layers.HomeOf(DataDirectory) is { Length: > 0 } home
            ? settings with { DataDirectory = Path.GetFullPath(settings.DataDirectory, home) }
            : settings;

    /// <summary>Validates each value in isolation, for when more sources will be added later.</summary>
    public void CheckValues()
    {
        CheckValues(SettingTables.Node, UsualServer("raft"));
        CheckValues(SettingTables.Client, new RaftClientSettings { Cluster = default, Seeds = [] });
    }

    private static RaftNodeSettings UsualServer(string group) => new()
    {
        Cluster = default,
        Group = new GroupName(group),
        Server = default,
        Members = [],
        DataDirectory = "",
    };

    // A tune function may pass on any variable, so lost variables are then no mistake. It may also set a
    // backup target, so an empty target is only a mistake if the server ends up without one.
    private void RefuseLostValues(bool isTuned, bool lacksBackups)
    {
        var lost = _sources.SelectMany(source => source.Lost)
            .Where(value => value.Variable is null ? lacksBackups : !isTuned);
        mistakes.AddRange(LostValue.Mistakes(lost, _sources));
    }

    private void CheckValues<TSettings>(SettingTable<TSettings> table, TSettings usual)
    {
        var reader = new SettingReader(_layers.Config, _layers.NameOf);
        foreach (var row in table.Settings.Where(row => reader.Has(row.Key)))
        {
            var settings = row.Read(reader, usual);
            if (reader.IsValid(row.Key)) mistakes.AddRange(row.Mistakes(settings, reader.NameOf(row.Key)));
        }

        mistakes.AddRange(reader.Mistakes);
    }

    // A setting that no source sets keeps its default. If the setting is required, its row reports that.
    private TSettings Read<TSettings>(
        SettingTable<TSettings> table, TSettings usual, Func<TSettings, TSettings>? tune)
    {
        var unset = table.Settings.Where(setting => HasOptions && !_layers.IsSet(setting.Key))
            .ToDictionary(setting => setting.Key, setting => setting.Property);
        var reader = new SettingReader(
            _layers.Config, key => unset.GetValueOrDefault(key) ?? _layers.NameOf(key));
        var settings = table.Read(reader, usual, unset.ContainsValue);
        if (tune is not null) settings = tune(settings);
        mistakes.AddRange([.. reader.Mistakes, .. table.Mistakes(settings, reader), .. _layers.LostSecrets]);
        return settings;
    }
}
