using System.Globalization;
using Akka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Reads a section of the application's configuration. A key is the name of a property, as in the options and settings, and a
/// value has the form of <c>reference.conf</c>, or of .NET (<c>00:00:05</c>, <c>true</c>).
/// </summary>
/// <param name="values">Gets the values of settings without an option.</param>
/// <param name="mistakes">Gets the mistakes, each with the path of the key.</param>
internal sealed class SettingsSection(SettingValues values, List<string> mistakes)
{
    private readonly Dictionary<string, Action<IConfigurationSection>> _options = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Adds an option that has a single value.</summary>
    public SettingsSection Text(string name, Action<string> set) => Add(name, section =>
    {
        if (section.Value is { } text) set(text);
        else if (section.Exists()) mistakes.Add($"{section.Path} is a section. Expected a single value.");
    });

    public SettingsSection Duration(string name, Action<TimeSpan> set) => Text(name, text =>
    {
        if (Units.TryDuration(WithSeconds(text), out var duration)) set(duration.Value);
        else mistakes.Add($"{name} is '{text}'. Expected a duration like 5 s or 00:00:05.");
    });

    public SettingsSection Switch(string name, Action<bool> set) => Text(name, text =>
    {
        if (Units.TryBoolean(text, out var isOn)) set(isOn);
        else mistakes.Add($"{name} is '{text}'. Expected true or false.");
    });

    /// <summary>Adds an option that is a section of its own.</summary>
    public SettingsSection Section(string name, Action<IConfigurationSection> read) => Add(name, section =>
    {
        if (!string.IsNullOrEmpty(section.Value))
            mistakes.Add($"{section.Path} is a single value. Expected a section or a list: keys that start with {section.Path}:");
        read(section);
    });

    /// <summary>Adds an option that is a single value or a list. If it is both, the value wins.</summary>
    public SettingsSection Texts(string name, Action<string[]> set) => Add(name, section =>
    {
        if (!string.IsNullOrEmpty(section.Value)) set([section.Value]);
        else if (section.Exists()) set([.. section.GetChildren().Select(item => item.Value ?? "")]);
    });

    /// <summary>Reads all keys of a section that has only options. Any other key is a mistake.</summary>
    public void Read(IConfigurationSection section) => Read(section, new SettingTable<object>());

    /// <summary>Reads all keys of a section. A key that is neither an option nor a setting is a mistake.</summary>
    public void Read<TSettings>(IConfigurationSection section, SettingTable<TSettings> table)
    {
        foreach (var child in section.GetChildren())
        {
            if (_options.TryGetValue(child.Key, out var read)) read(child);
            else if (table.Settings.FirstOrDefault(
                setting => setting.Property.Equals(child.Key, StringComparison.OrdinalIgnoreCase)) is { } setting)
                values.AddHocon(
                    setting.Key, child.Path, child.Value is { } text ? HoconTree.FromText(WithSeconds(text)) : Hocon(child));
            else mistakes.Add(Unknown(section, child, table.Settings.Select(setting => setting.Property)));
        }
    }

    /// <summary>Takes over the section of TLS, whose keys are checked elsewhere.</summary>
    public void ReadTls(IConfigurationSection section)
    {
        foreach (var child in section.GetChildren())
            values.AddHocon($"tls.{KeyOf(child)}", child.Path, Hocon(child));
    }

    /// <summary>Reads the servers' ids and addresses.</summary>
    /// <param name="members">The section.</param>
    /// <param name="sources">The sources of the configuration, the weakest first.</param>
    public void ReadMembers(IConfigurationSection members, IEnumerable<IConfigurationProvider> sources)
    {
        var addresses = members.GetChildren().ToDictionary(one => one.Key, one => one.Value ?? "");
        values.AddIfSet("members", "Members", addresses);

        // The configuration ignores the case of keys and picks any spelling, but n2 and N2 are two servers.
        var first = sources.SelectMany(source => source.GetChildKeys([], members.Path))
            .Distinct(StringComparer.OrdinalIgnoreCase);
        foreach (var id in first.Except(addresses.Keys))
            mistakes.Add(
                $"{members.Path}:{id} is spelt in another case elsewhere, perhaps in an environment "
                + "variable, which would rename the server. Spell the id the same everywhere.");
    }

    private SettingsSection Add(string name, Action<IConfigurationSection> read)
    {
        _options.Add(name, read);
        return this;
    }

    private string Unknown(IConfigurationSection section, IConfigurationSection child, IEnumerable<string> settings) =>
        $"{child.Path} is not a setting." + (Spelling.Nearest(child.Key, settings.Concat(_options.Keys)) is { } nearest
            ? $" Did you mean {section.Path}:{nearest}?"
            : "");

    private static HoconValue Hocon(IConfigurationSection section)
    {
        if (section.Value is { } text) return HoconTree.FromText(text);

        var children = section.GetChildren().ToArray();
        return children.All(child => int.TryParse(child.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            ? HoconTree.FromItems(children.Select(Hocon))
            : HoconTree.FromPaths(children.Select(child => (KeyOf(child), Hocon(child))));
    }

    // Only .NET's configuration settles that 00:05 is five minutes, and not five seconds.
    private static string WithSeconds(string text) =>
        text.Count(c => c == ':') == 1 && Units.TryDuration($"{text}:00", out _) ? $"{text}:00" : text;

    // CheckHost and CHECKHOST both become check-host.
    private static string KeyOf(IConfigurationSection section) =>
        TlsSettings.Keys.FirstOrDefault(key => Spelling.IsSame(key, section.Key)) ?? WithDashes(section.Key);

    private static string WithDashes(string name) => string.Concat(name.Select((letter, at) =>
        at > 0 && char.IsAsciiLetterUpper(letter) && char.IsAsciiLetterLower(name[at - 1])
            ? $"-{char.ToLowerInvariant(letter)}"
            : $"{char.ToLowerInvariant(letter)}"));
}
