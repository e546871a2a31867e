using System.Collections.Concurrent;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Plans;

/// <summary>Loads a HOCON file with its included files, as a source of settings.</summary>
internal static class HoconFile
{
    // The environment variables that files have substituted. The set is process-wide, like the variables,
    // because an application may load a file and pass on only the result.
    private static readonly ConcurrentDictionary<string, bool> Substituted = new();

    /// <summary>Whether any file has read a variable. Matches by suffix, as .NET may strip a
    /// prefix.</summary>
    public static bool HasSubstituted(string variable) =>
        Substituted.Keys.Any(name => name.EndsWith(variable, StringComparison.OrdinalIgnoreCase));

    /// <exception cref="RaftConfigurationException">The file is missing, unreadable or invalid.</exception>
    public static SettingValues Load(string path)
    {
        var loader = new HoconLoader(Open, Variable);
        var root = Parse(loader, path);
        var findings = new FileFindings();
        UnusedKeys.Find(root, loader.Substituted, findings);
        AkkaValues.Adapt(root, findings);
        if (NativeLimits.IsNative) NativeLimits.Check(root, findings);
        SettingRules.Require(path, findings.Mistakes);
        AnchorTls(root, HomeOf(path));
        AnchorSecretFile(root, HomeOf(path));
        return new(root.ToConfig()) { Home = HomeOf(path), Warnings = findings.Warnings };
    }

    /// <summary>Loads the file that a setting refers to. Returns no values if it has a mistake.</summary>
    /// <param name="path">The path; null or empty for no file.</param>
    /// <param name="mistakes">Collects the mistakes.</param>
    public static SettingValues Load(string? path, List<string> mistakes)
    {
        if (string.IsNullOrEmpty(path)) return SettingValues.None;
        try
        {
            return Load(path);
        }
        catch (RaftConfigurationException e)
        {
            mistakes.AddRange(MessageText.Lines(e.Mistakes).Select(mistake => $"{path}: {mistake}"));
            return SettingValues.None;
        }
    }

    private static string? Variable(string name)
    {
        Substituted[name] = true;
        return Environment.GetEnvironmentVariable(name);
    }

    private static string HomeOf(string file) => Path.GetDirectoryName(Path.GetFullPath(file))!;

    private static HoconValue Parse(HoconLoader loader, string path)
    {
        if (Directory.Exists(path))
            throw new RaftConfigurationException(path, ["The file cannot be read: it is a directory."]);
        try
        {
            return loader.Load(path);
        }
        catch (HoconException e)
        {
            // The message already starts with the name of the main file.
            var (file, line) = e.Origin;
            var included = file == Path.GetFullPath(path)
                ? ""
                : $"{Path.GetRelativePath(HomeOf(path), file)}: ";
            var where = line > 0 ? $"Line {line}: " : "";
            throw new RaftConfigurationException(
                path, [included + where + SecretMask.ApplyToParts(e.Message)]);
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

    // Makes raft.tls.directory absolute. Certificate paths are relative to the HOCON file, but Akka's Config
    // does not know which file it came from.
    private static void AnchorTls(HoconValue root, string home)
    {
        if (HoconTree.Find(root, "raft.tls")?.GetObject() is not { } tls) return;

        var written = tls.GetKey("directory");
        if (written is null || written.IsString())
            tls.Items["directory"] = HoconTree.FromText(
                Path.Combine(home, written?.GetString() ?? ""), HoconTree.OriginOf(written));
    }

    private static void AnchorSecretFile(HoconValue root, string home)
    {
        var written = HoconTree.Find(root, $"raft.{SettingKeys.SecretFile}");
        if (SecretSettings.IsSet(written) && HoconTree.ExactText(written!)?.Trim() is { Length: > 0 } path)
            root.GetChildObject("raft").GetObject().Items[SettingKeys.SecretFile] =
                HoconTree.FromText(Path.Combine(home, path), HoconTree.OriginOf(written));
    }
}
