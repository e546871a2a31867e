using System.CommandLine;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>
/// The sources that take precedence over a server's file: <c>appsettings.json</c>, the environment, and
/// <c>--set</c>.
/// </summary>
internal static partial class NodeOverrides
{
    // Not Raft: a server may inherit the variables that are meant for an application with AddRaft.
    public const string Section = "RaftNode";

    private const string JsonFile = "appsettings.json";

    public static Option<string[]> MakeOption() => new("--set")
    {
        Description = "Overrides one setting of the section raft, such as healing.replace-empty=on. Repeat "
            + "the option for each setting. The option takes precedence over both the settings file and "
            + "environment variables. For the example above, the matching environment variable is "
            + $"{Section}__ReplacesEmpty.",
        HelpName = "KEY=VALUE",
    };

    /// <param name="arguments">The command line and the environment.</param>
    /// <param name="file">The settings of the file.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static SettingValues Read(NodeArguments arguments, Config file)
    {
        var given = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in arguments.Settings ?? [])
        {
            // The text is not shown, because it may be a password.
            if (setting.Split('=', 2) is not [var key, var value] || string.IsNullOrWhiteSpace(key))
                throw ToolException.Usage("--set needs a key and a value, such as --set snapshots.keep=3.");

            var name = NameOf(key.Trim());
            if (name.Split(':')[0].Equals(SettingKeys.Secret, StringComparison.OrdinalIgnoreCase))
                throw ToolException.Usage(
                    "--set takes no secret, because other users can see a process's arguments. Set the "
                    + $"variable {SecretVariables.Secret}, or use --set secret-file=FILE.");

            // A password may begin with a space, so only the form "key = value" loses it.
            given[$"{Section}:{name}"] = char.IsWhiteSpace(key[^1]) ? value.TrimStart() : value;
        }

        var configuration = arguments.Configuration ?? ReadConfiguration(Environment.CurrentDirectory);
        var root = new ConfigurationBuilder().AddConfiguration(configuration)
            .AddInMemoryCollection(given).Build();
        var found = new SectionValues();
        new SettingsSection(found, root).OfServer().OfEtcd().Read(root.GetSection(Section));
        found.CheckSources(root);
        SettingRules.Require(
            $"The section {Section} of {JsonFile}, the environment and --set", found.Mistakes);
        var values = found.Below([]);
        var ofJson = arguments.Configuration is null ? WarningsOfJson(Environment.CurrentDirectory) : [];
        return values with
        {
            Warnings = [.. ofJson, .. values.Warnings, .. DroppedMembers(values.Config, file)],
        };
    }

    /// <summary>The environment of this process over a folder's <c>appsettings.json</c>.</summary>
    /// <exception cref="RaftConfigurationException">The file names the section, but is no JSON.</exception>
    public static IConfiguration ReadConfiguration(string folder)
    {
        var (builder, path) = (new ConfigurationBuilder(), Path.Combine(folder, JsonFile));

        // A server may start in the folder of another program, whose file must not stop it.
        if (SectionKey().IsMatch(TextOf(path))) builder.AddJsonFile(path);
        try
        {
            return builder.AddEnvironmentVariables().Build();
        }
        catch (InvalidDataException e)
        {
            throw new RaftConfigurationException(path, [e.GetBaseException().Message]);
        }
    }

    /// <summary>Warns of an <c>appsettings.json</c> that has the section's name, but is no JSON.</summary>
    public static IReadOnlyList<string> WarningsOfJson(string folder)
    {
        var path = Path.Combine(folder, JsonFile);
        if (!TextOf(path).Contains(Section, StringComparison.OrdinalIgnoreCase)) return [];

        try
        {
            using var file = new ConfigurationManager();
            file.AddJsonFile(path);
            return [];
        }
        catch (InvalidDataException e)
        {
            return
            [
                MessageText.Line(
                    $"{path} mentions {Section}, but is not valid JSON, so it is ignored. If it is meant for "
                    + "this server, correct it; each key needs straight double quotes. The error is: "
                    + e.GetBaseException().Message),
            ];
        }
    }

    private static string TextOf(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // members.n1=ADDRESS looks like the change of one member.
    private static IEnumerable<string> DroppedMembers(Config overrides, Config file)
    {
        var (given, inFile) = (CountIn(overrides), CountIn(file));
        if (given > 0 && given < inFile)
            yield return $"The members from {Section} and --set ({given}) replace all {inFile} of the "
                + "file. To change one of them, repeat the others.";

        static int CountIn(Config config) =>
            HoconTree.Find(config.Root, "raft.members") is { } members && members.IsArray()
                ? members.GetArray().Count
                : 0;
    }

    // A flag only replaces a variable if both have the same name, so check-host becomes checkHost.
    private static string NameOf(string written)
    {
        var key = written.StartsWith("raft.", StringComparison.Ordinal) ? written["raft.".Length..] : written;
        var rows = SettingTables.Node.Settings;
        if (rows.FirstOrDefault(row => row.Key == key) is { } known) return known.Property;

        // The id of a member may have dots and dashes.
        var parts = key.Split('.', 2);
        if (parts[0] == "members") return string.Join(':', parts);

        if (rows.Any(row => row.Key.StartsWith($"{parts[0]}.", StringComparison.Ordinal)))
            throw ToolException.Usage(Spelling.Nearest(key, rows.Select(row => row.Key)) is { } nearest
                ? $"--set {written} is not a setting. Did you mean {nearest}?"
                : $"--set {written} is not a setting.");

        return Dash().Replace(key, dash => dash.Value[1..].ToUpperInvariant()).Replace('.', ':');
    }

    // The key "RaftNode", or a flat one such as "RaftNode:Spares". A value has no colon behind it.
    [GeneratedRegex($"""
        "{Section}(:[^"]*)?"\s*:
        """, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SectionKey();

    [GeneratedRegex("(?<=[a-z])-[a-z]")]
    private static partial Regex Dash();
}
