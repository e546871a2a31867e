using Akka.Configuration;
using RaftAkka.Hosting;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Cluster;

/// <summary>The settings of a client: its file, with the overrides of the command line.</summary>
/// <param name="Settings">The client's settings.</param>
/// <param name="Config">The whole file, including Akka's settings, and the environment's secret.</param>
internal sealed record ClientFile(RaftClientSettings Settings, Config Config)
{
    /// <summary>Warnings about settings that look wrong, but may be intended.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <exception cref="RaftAkka.Settings.RaftConfigurationException">The file has mistakes.</exception>
    public static ClientFile Load(ClientTarget target)
    {
        var secret = SecretVariables.Read();
        if (target.ConfigFile is null)
            return new ClientFile(
                new RaftClientSettings
                {
                    Cluster = target.Cluster ?? target.FallbackCluster ?? ClientTarget.DefaultCluster,
                    Group = target.Group ?? new("raft"),
                    Seeds = target.Seeds,
                    ReadFrom = target.ReadFrom ?? default,
                },
                secret.Config);

        Config defaults = target.FallbackCluster is { } name ? $"raft.cluster-id = {name}" : Config.Empty;
        return From(RaftConfigFile.Load(target.ConfigFile, defaults).Below(secret), target);
    }

    public static ClientFile From(RaftConfigFile file, ClientTarget target)
    {
        SettingRules.Require(file.Path, TcpSettings.MistakesIn(file.Config));
        file.RequireSecrets();
        TlsCheck.Run(file.Config, server: null, DateTimeOffset.UtcNow);
        var config = WithOverrides(file.Config, target);
        var settings = RaftConfiguration.ClientSettings(config, file.Path);
        return new ClientFile(settings with { ReadFrom = target.ReadFrom ?? settings.ReadFrom }, config)
        {
            Warnings = [.. file.Warnings],
        };
    }

    // Apply the overrides before validation, because the file may omit what the command line provides.
    private static Config WithOverrides(Config file, ClientTarget target)
    {
        var given = new List<string>();
        if (target.Cluster is { } cluster) given.Add($"raft.cluster-id = \"{cluster}\"");
        if (target.Group is { } group) given.Add($"raft.group = \"{group}\"");
        if (target.Seeds.Count > 0)
            given.Add($"raft.client.seeds = [{string.Join(", ", target.Seeds.Select(seed => $"\"{seed}\""))}]");
        return given.Count == 0 ? file : ConfigurationFactory.ParseString(string.Join('\n', given)).WithFallback(file);
    }
}
