using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>
/// Reads <c>raft.secret</c> and <c>raft.secret-file</c>. Error messages never contain any part of a secret.
/// </summary>
internal static class SecretSettings
{
    /// <summary>
    /// The default of both settings. An empty value is a mistake: it must not turn TLS off.
    /// </summary>
    public const string Off = "off";

    private const string Cure = "Copy the whole output of 'raftakka secret'.";
    private const int FileCharactersMax = 16 << 10;

    // Includes the byte order mark, which remains if a Windows file is read into a variable or appended to
    // another file.
    private static readonly char[] Separators = [',', ' ', '\t', '\r', '\n', '\uFEFF'];

    /// <summary>Whether a configuration asks for a secret, even with an invalid value.</summary>
    public static bool IsSet(Config config)
    {
        var raft = HoconTree.Find(config.Root, SettingKeys.Root);
        return SettingKeys.OfSecret.Any(key => IsSet(HoconTree.Find(raft, key)));
    }

    /// <summary>The configured secrets; empty if there are none. The first one is used for signing.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static IReadOnlyList<ClusterSecret> From(Config config) => IsSet(config)
        ? Read(HoconTree.Find(config.Root, SettingKeys.Root), key => $"{SettingKeys.Root}.{key}")
        : [];

    /// <summary>Reads the secrets from a section that has at least one of the two settings.</summary>
    /// <param name="section">The section.</param>
    /// <param name="nameOf">The name of a key in messages.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static IReadOnlyList<ClusterSecret> Read(HoconValue? section, Func<string, string> nameOf)
    {
        var (text, file) = (Find(SettingKeys.Secret), Find(SettingKeys.SecretFile));
        var name = nameOf(text is null ? SettingKeys.SecretFile : SettingKeys.Secret);
        var where = HoconTree.Where(text ?? file);
        if (text is not null && file is not null)
            throw Mistake($"{name} and {nameOf(SettingKeys.SecretFile)} are both set. Remove one.{where}");

        var written = TextOf(text ?? file!);
        if (file is not null && written is not "")
            (name, written) = ($"The file {written} in {name}", ReadFile(written, name, where));

        var entries = written.Split(Separators, StringSplitOptions.RemoveEmptyEntries);
        if (entries.Length == 0)
            throw Mistake($"{name} is empty. It needs a secret, which 'raftakka secret' makes.{where}");
        foreach (var (at, entry) in entries.Index())
            if (ClusterSecret.MistakeIn(entry) is { } mistake)
                throw Mistake(
                    $"{name}{(entries.Length > 1 ? $", entry {at + 1}," : "")} is not a secret: {mistake}. "
                    + Cure + where);
        return [.. entries.Distinct().Select(ClusterSecret.Parse)];

        HoconValue? Find(string key) =>
            HoconTree.Find(section, key) is var value && IsSet(value) ? value : null;
    }

    /// <summary>Whether the value of one of the two settings is anything but off.</summary>
    public static bool IsSet(HoconValue? value) =>
        value is not null && !(Units.TryBoolean(value.GetString() ?? "", out var isOn) && !isOn);

    private static string TextOf(HoconValue value) => string.Join(
        ',', (value.IsArray() ? value.GetArray() : [value]).Select(HoconTree.ExactText)).Trim();

    private static string ReadFile(string path, string name, string where)
    {
        try
        {
            using var reader = new StreamReader(path);
            var text = new char[FileCharactersMax + 1];
            return reader.ReadBlock(text) is <= FileCharactersMax and var length
                ? new string(text, 0, length)
                : throw Mistake($"The file {path} in {name} is too large. Check its name.{where}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Mistake($"{name} cannot be read: {e.Message} Check the name and the permissions.{where}");
        }
    }

    private static RaftConfigurationException Mistake(string mistake) => new("The secret", [mistake]);
}
