using Akka.Configuration;
using Akka.Configuration.Hocon;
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
/// An unused top-level key, certificates without <c>raft.tls.enabled</c>, and server ids that differ only in
/// case cause a warning. Files are UTF-8, or UTF-16 with a byte order mark. With its includes, a file may
/// have 256 files, 1,048,576 characters and 50,000 values, in 64 levels and with keys of 1,024
/// characters. Substitutions may form chains of 1,000, and copy 4,000,000 characters and elements.
/// </remarks>
public sealed class RaftConfigFile
{
    private readonly string _home;

    private RaftConfigFile(string path, Config defaults)
    {
        Path = path;
        var loader = new HoconLoader(Open, Environment.GetEnvironmentVariable);
        var root = Parse(loader);
        _home = HomeOf(path);

        var findings = new FileFindings();
        UnusedKeys.Find(root, loader.Substituted, findings);
        AkkaValues.Adapt(root, findings);
        if (NativeLimits.IsNative) NativeLimits.Check(root, findings);
        SettingRules.Require(path, findings.Mistakes);
        AnchorTls(root);
        (Config, Warnings) = (root.ToConfig().WithFallback(defaults), findings.Warnings);
    }

    /// <summary>The path with which the file was loaded.</summary>
    public string Path { get; }

    /// <summary>
    /// The content of the files, including Akka's settings but without defaults. Use it before the defaults
    /// of an actor system: <c>file.Config.WithFallback(ReferenceConfig.Node)</c>.
    /// </summary>
    public Config Config { get; }

    /// <summary>What is suspicious in the files, but may be meant.</summary>
    internal IReadOnlyList<string> Warnings { get; }

    /// <summary>Loads a file and its included files.</summary>
    /// <param name="path">The path of the file.</param>
    /// <exception cref="RaftConfigurationException">
    /// A file is missing, unreadable or not valid HOCON; the message lists the mistakes.
    /// </exception>
    public static RaftConfigFile Load(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new RaftConfigFile(path, Config.Empty);
    }

    /// <summary>Loads a file over the defaults of a state machine.</summary>
    internal static RaftConfigFile Load(string path, Config defaults) => new(path, defaults);

    /// <summary>
    /// The settings of a server. A relative <c>raft.data-directory</c> starts at the file's directory, not at
    /// the process's working directory.
    /// </summary>
    /// <param name="server">The server's id, which replaces the one in the file; null to use that.</param>
    /// <param name="dataDirectory">
    /// The data directory, which replaces the one in the file and is used unchanged; null to use that.
    /// </param>
    /// <exception cref="RaftConfigurationException">
    /// The settings have mistakes; the message lists them.
    /// </exception>
    public RaftNodeSettings NodeSettings(ServerId? server = null, string? dataDirectory = null) =>
        new AddressSearch().Resolve(AsWritten(server, dataDirectory), Path);

    /// <summary>The settings of a server, without looking for it in <c>raft.servers</c>.</summary>
    internal RaftNodeSettings AsWritten(ServerId? server, string? dataDirectory)
    {
        var settings = RaftConfiguration.AsWritten(Config, Path, server, dataDirectory);
        settings = settings with { BackupTarget = PathRules.TargetFrom(_home, settings.BackupTarget) };
        if (dataDirectory is not null) return settings;

        const string Key = "raft.data-directory";
        if (PathRules.Mistake(settings.DataDirectory, _home) is { } mistake)
            throw new RaftConfigurationException(Path, [
                $"{Key} is \"{settings.DataDirectory}\", which {mistake}{HoconTree.Where(Config.GetValue(Key))}",
            ]);
        return settings with { DataDirectory = System.IO.Path.GetFullPath(settings.DataDirectory, _home) };
    }

    /// <summary>The settings of a client.</summary>
    /// <exception cref="RaftConfigurationException">
    /// The settings have mistakes; the message lists them.
    /// </exception>
    public RaftClientSettings ClientSettings() => RaftConfiguration.ClientSettings(Config, Path);

    /// <summary>The directory at which the relative paths in a file start.</summary>
    internal static string HomeOf(string file) =>
        System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(file))!;

    private HoconValue Parse(HoconLoader loader)
    {
        if (Directory.Exists(Path))
            throw new RaftConfigurationException(Path, ["The file cannot be read: it is a directory."]);
        try
        {
            return loader.Load(Path);
        }
        catch (HoconException e)
        {
            // The message already starts with the name of the main file.
            var (file, line) = e.Origin;
            var included = file == System.IO.Path.GetFullPath(Path)
                ? ""
                : $"{System.IO.Path.GetRelativePath(HomeOf(Path), file)}: ";
            throw new RaftConfigurationException(Path, [included + (line > 0 ? $"Line {line}: " : "") + e.Message]);
        }
    }

    // The reader honours the byte order marks of UTF-8, UTF-16 and UTF-32.
    private static StreamReader? Open(string file)
    {
        try
        {
            return Directory.Exists(file) ? null : new StreamReader(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    // Akka's configuration does not know its file, and the names of certificates are relative to that.
    private void AnchorTls(HoconValue root)
    {
        if (HoconTree.Find(root, "raft.tls")?.GetObject() is not { } tls) return;

        var written = tls.GetKey("directory");
        if (written is null || written.IsString())
            tls.Items["directory"] = HoconTree.FromText(
                System.IO.Path.Combine(_home, written?.GetString() ?? ""), HoconTree.OriginOf(written));
    }
}
