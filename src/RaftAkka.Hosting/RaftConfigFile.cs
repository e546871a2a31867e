using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>
/// A HOCON file with the settings of a server or a client, and its included files. <c>include "FILE"</c> is
/// relative to the including file, which must exist. <c>${NAME}</c> is the value of a key of the file or of
/// an environment variable. With <c>${?NAME}</c> the value is optional, and without it the key is not set.
/// </summary>
/// <remarks>
/// These are valid HOCON, but are refused because they would lose settings or misplace data:
/// <list type="bullet">
/// <item>An include of a missing file, a URL or a class path.</item>
/// <item>In a list, two sections without a comma between them, or a key twice in one section.</item>
/// <item>An unknown key below <c>raft</c>, a misspelt key of the transport, <c>raft</c> in capitals, or the
/// TLS section outside <c>raft</c>.</item>
/// <item>A new path with quotes, control characters, a leading <c>~</c> or an unexpanded variable.</item>
/// </list>
/// An unused top-level key, and server ids that differ only in
/// case, cause a warning. Files are UTF-8, or UTF-16 with a byte order mark. With its includes, a file may
/// have 256 files, 1,048,576 characters and 50,000 values, in 64 levels and with keys of 1,024
/// characters. Substitutions may form chains of 1,000, and copy 4,000,000 characters and elements.
/// </remarks>
public sealed class RaftConfigFile
{
    private readonly IReadOnlyList<SettingValues> _sources;
    private readonly SettingLayers _layers;

    private RaftConfigFile(string path, IReadOnlyList<SettingValues> sources) =>
        (Path, _sources, _layers) = (path, sources, new SettingLayers(sources));

    /// <summary>The path with which the file was loaded.</summary>
    public string Path { get; }

    /// <summary>
    /// The content of the files, including Akka's settings but without defaults. Use it before the defaults
    /// of an actor system: <c>file.Config.WithFallback(ReferenceConfig.Node)</c>.
    /// </summary>
    public Config Config => _layers.Config;

    /// <summary>Warnings about values that look wrong but may be intentional.</summary>
    internal IReadOnlyList<string> Warnings => _layers.Warnings;

    /// <summary>Loads a file and its included files.</summary>
    /// <param name="path">The path of the file.</param>
    /// <exception cref="RaftConfigurationException">
    /// A file is missing, unreadable or not valid HOCON; the message lists the mistakes.
    /// </exception>
    public static RaftConfigFile Load(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new RaftConfigFile(path, [HoconFile.Load(path)]);
    }

    /// <summary>Loads a file, with a state machine's defaults as the fallback.</summary>
    internal static RaftConfigFile Load(string path, Config defaults) => new(path, [HoconFile.Load(path), new(defaults)]);

    /// <summary>The same file, overridden by a higher-priority source.</summary>
    internal RaftConfigFile Below(SettingValues stronger) => new(Path, [stronger, .. _sources]);

    /// <summary>
    /// The settings of a server. A relative <c>raft.data-directory</c> is resolved against the file's
    /// directory, not the process's working directory.
    /// </summary>
    /// <param name="server">The server's id; null to use the one in the file.</param>
    /// <param name="dataDirectory">
    /// The data directory, which is used unchanged; null to use the one in the file.
    /// </param>
    /// <exception cref="RaftConfigurationException">
    /// The settings have mistakes; the message lists them.
    /// </exception>
    public RaftNodeSettings NodeSettings(ServerId? server = null, string? dataDirectory = null) =>
        new AddressSearch().Resolve(AsWritten(server, dataDirectory), Path);

    /// <summary>The settings of a server, without looking for it in <c>raft.servers</c>.</summary>
    internal RaftNodeSettings AsWritten(ServerId? server, string? dataDirectory)
    {
        var given = new List<(string Key, string Text)>();
        if (server is { } id) given.Add(("id", id.Value));
        if (dataDirectory is not null) given.Add(("data-directory", dataDirectory));

        var mistakes = new List<string>();
        var planner = new NodePlanner([SettingValues.OfTexts(given), .. _sources], mistakes) { HasOptions = false };
        var settings = planner.ServerSettings("raft");
        SettingRules.Require(Path, mistakes);
        if (dataDirectory is not null) return settings with { DataDirectory = dataDirectory };

        var (name, where) = (_layers.NameOf("data-directory"), HoconTree.Where(Config.GetValue("raft.data-directory")));
        if (planner.DirectoryMistake(settings.DataDirectory) is { } mistake)
            throw new RaftConfigurationException(Path, [$"{name} is \"{settings.DataDirectory}\", which {mistake}{where}"]);
        return planner.WithFullDirectory(settings);
    }

    /// <summary>The settings of a client.</summary>
    /// <exception cref="RaftConfigurationException">
    /// The settings have mistakes; the message lists them.
    /// </exception>
    public RaftClientSettings ClientSettings()
    {
        RequireSecrets();
        return RaftConfiguration.ClientSettings(Config, Path);
    }

    /// <exception cref="RaftConfigurationException">The variable of a secret is missing.</exception>
    internal void RequireSecrets() => SettingRules.Require(Path, [.. _layers.LostSecrets]);
}
