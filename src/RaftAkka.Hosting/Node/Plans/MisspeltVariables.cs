using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Finds misspelled variables such as <c>RaftCluster_Servers</c>, which name a section and one of its
/// settings. .NET only puts a variable into a section if two underscores follow the section's name. The rest
/// of the variable must match a setting's name exactly, because other programs set variables such as
/// <c>RAFT_SERVICE_HOST</c>.
/// </summary>
internal static class MisspeltVariables
{
    /// <param name="section">The section.</param>
    /// <param name="settings">The section's settings: each one's key in HOCON, and its name.</param>
    /// <param name="root">The whole configuration.</param>
    public static IEnumerable<LostValue> Find(
        IConfigurationSection section, IReadOnlyList<(string Key, string Name)> settings, IConfiguration root)
    {
        var parts = section.Path.Split(':');
        var form = new Regex(
            $@"^{string.Join("[_.:]+", parts.Select(Regex.Escape))}[_.:](?<rest>.+?)([_.:]+\d+)?$",
            RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
        return
            from top in root.GetChildren()
            where top.Key.StartsWith(parts[0], StringComparison.OrdinalIgnoreCase)
            from written in top.AsEnumerable()
            where !string.IsNullOrWhiteSpace(written.Value)
                && !written.Key.StartsWith($"{section.Path}:", StringComparison.OrdinalIgnoreCase)
            let rest = form.Match(written.Key).Groups["rest"].Value.Replace('.', '_').Replace(':', '_')
            from setting in settings.Where(one => Spelling.IsSame(rest, one.Name.Replace(':', '_'))).Take(1)
            where !IsDefault(setting.Key, written.Value!.Trim())
            let variable = AsVariable(written.Key)
            select new LostValue(
                setting.Key,
                $"The variable {variable} has no effect, and nothing else gives that setting. Name it "
                + $"{AsVariable($"{section.Path}:{setting.Name}")}, or remove it.")
            {
                Variable = variable,
            };
    }

    private static string AsVariable(string path) => path.Replace(":", "__", StringComparison.Ordinal);

    private static bool IsDefault(string key, string text) =>
        ReferenceConfig.Default.GetValue($"{SettingKeys.Root}.{key}")?.GetString() is { } usual
        && (text == usual
            || (Units.TryBoolean(text, out var isOn) && Units.TryBoolean(usual, out var isUsuallyOn)
                && isOn == isUsuallyOn));
}
