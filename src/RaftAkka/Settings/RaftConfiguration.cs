using Akka.Configuration;
using RaftAkka.Protocol;

namespace RaftAkka.Settings;

/// <summary>
/// Reads settings from the section <c>raft</c> of a HOCON configuration. <c>reference.conf</c> documents the keys, units
/// and defaults. Unknown keys, wrong types or units, and missing or inconsistent settings are mistakes, and one exception
/// reports all of them.
/// </summary>
public static class RaftConfiguration
{
    /// <summary>Reads the settings of a server.</summary>
    /// <remarks>
    /// With <c>raft.servers</c>, the result has this server's id and address. The call may wait a minute for its DNS record.
    /// </remarks>
    /// <param name="config">
    /// The configuration. A key that it does not contain has its default, with or without reference.conf.
    /// </param>
    /// <param name="source">The name of the configuration in messages, such as a file name.</param>
    /// <param name="server">The server's id, which replaces <c>raft.id</c>; null to read that.</param>
    /// <param name="dataDirectory">The directory, which replaces <c>raft.data-directory</c>; null to read that.</param>
    /// <exception cref="RaftConfigurationException">The settings have mistakes; the message lists them.</exception>
    public static RaftNodeSettings NodeSettings(
        Config config, string source, ServerId? server = null, string? dataDirectory = null) =>
        new AddressSearch().Resolve(AsWritten(config, source, server, dataDirectory), source);

    /// <summary>Reads the settings of a server, without looking for it in <c>raft.servers</c>.</summary>
    private static RaftNodeSettings AsWritten(Config config, string source, ServerId? server, string? dataDirectory)
    {
        ArgumentNullException.ThrowIfNull(config);
        var reader = new SettingReader(config);
        var defaults = new RaftNodeSettings
        {
            Cluster = default, Server = server ?? default, Members = [], DataDirectory = dataDirectory ?? "",
        };
        var settings = SettingTables.Node.Read(reader, defaults, property => property switch
        {
            nameof(RaftNodeSettings.Server) => server is not null,
            nameof(RaftNodeSettings.DataDirectory) => dataDirectory is not null,
            _ => false,
        });
        settings = settings with { BackupTarget = TargetRules.Resolve(settings.BackupTarget, home: "") };
        SettingRules.Require(source, [.. reader.Mistakes, .. SettingTables.Node.Mistakes(settings, reader)]);
        return settings;
    }

    /// <summary>Reads the settings of a client.</summary>
    /// <param name="config">
    /// The configuration. A key that it does not contain has its default, with or without reference.conf.
    /// </param>
    /// <param name="source">The name of the configuration in messages, such as a file name.</param>
    /// <exception cref="RaftConfigurationException">The settings have mistakes; the message lists them.</exception>
    public static RaftClientSettings ClientSettings(Config config, string source)
    {
        ArgumentNullException.ThrowIfNull(config);
        var reader = new SettingReader(config);
        var defaults = new RaftClientSettings { Cluster = default, Seeds = [] };
        var settings = SettingTables.Client.Read(reader, defaults, _ => false);
        SettingRules.Require(source, [.. reader.Mistakes, .. SettingTables.Client.Mistakes(settings, reader)]);
        return settings;
    }
}
