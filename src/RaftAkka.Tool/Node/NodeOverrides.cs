using System.CommandLine;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>
/// The sources that take precedence over a server's file: the environment, and <c>--set</c>.
/// </summary>
internal static class NodeOverrides
{
    // Not Raft: a server may inherit the variables that are meant for an application with AddRaft.
    public const string Section = "RaftNode";

    public static Option<string[]> MakeOption() => new("--set")
    {
        Description = "A setting below raft, such as healing.replace-empty=on; repeat it for several. It "
            + "takes precedence over the file and over the environment, where that setting is "
            + $"{Section}__ReplacesEmpty=on.",
        HelpName = "KEY=VALUE",
    };

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static SettingValues Read(NodeArguments arguments)
    {
        var given = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var setting in arguments.Settings ?? [])
        {
            // The text is not shown, because it may be a password.
            if (setting.Split('=', 2) is not [{ Length: > 0 } key, var value])
                throw ToolException.Usage("--set needs a key and a value, such as --set snapshots.keep=3.");
            given[$"{Section}:{NameOf(key)}"] = value;
        }

        var environment = arguments.Environment
            ?? new ConfigurationBuilder().AddEnvironmentVariables().Build();
        var root = new ConfigurationBuilder().AddConfiguration(environment)
            .AddInMemoryCollection(given).Build();
        var found = new SectionValues();
        new SettingsSection(found, root).OfServer().OfEtcd().Read(root.GetSection(Section));
        found.CheckLists(root);
        SettingRules.Require($"The section {Section} of the environment and of --set", found.Mistakes);
        return found.Below([]);
    }

    // The id of a member may have dots.
    private static string NameOf(string written)
    {
        var key = written.StartsWith("raft.", StringComparison.Ordinal) ? written["raft.".Length..] : written;
        var parts = key.StartsWith("members.", StringComparison.Ordinal) ? key.Split('.', 2) : key.Split('.');
        return SettingTables.Node.Settings.FirstOrDefault(setting => setting.Key == key)?.Property
            ?? string.Join(':', parts);
    }
}
