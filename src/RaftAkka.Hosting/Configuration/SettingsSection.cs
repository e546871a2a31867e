using System.Globalization;
using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Configuration;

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
        else mistakes.Add($"{section.Path} is a section. Expected a single value.");
    });

    public SettingsSection Duration(string name, Action<TimeSpan> set) => Text(name, text =>
    {
        if (Units.TryDuration(InHocon(text), out var duration)) set(duration.Value);
        else mistakes.Add($"{name} is '{text}'. Expected a duration like 5 s or 00:00:05.");
    });

    public SettingsSection Switch(string name, Action<bool> set) => Text(name, text =>
    {
        if (InHocon(text) is "on" or "off") set(InHocon(text) == "on");
        else mistakes.Add($"{name} is '{text}'. Expected true or false.");
    });

    /// <summary>Adds an option that is a section of its own.</summary>
    public SettingsSection Section(string name, Action<IConfigurationSection> read) => Add(name, section =>
    {
        if (!string.IsNullOrEmpty(section.Value))
            mistakes.Add($"{section.Path} is a single value. Expected a section or a list: keys that start with {section.Path}:");
        read(section);
    });

    /// <summary>Reads all keys of a section. A key that is neither an option nor a setting is a mistake.</summary>
    public void Read<TSettings>(IConfigurationSection section, SettingTable<TSettings> table)
    {
        foreach (var child in section.GetChildren())
        {
            if (_options.TryGetValue(child.Key, out var read)) read(child);
            else if (table.Settings.FirstOrDefault(
                setting => setting.Property.Equals(child.Key, StringComparison.OrdinalIgnoreCase)) is { } setting)
                values.AddHocon(setting.Key, child.Path, Hocon(child));
            else mistakes.Add(Unknown(section, child, table.Settings.Select(setting => setting.Property)));
        }
    }

    /// <summary>Takes over a section whose keys are checked elsewhere: <c>CheckHost</c> becomes <c>check-host</c>.</summary>
    /// <param name="section">The section.</param>
    /// <param name="key">The section's key in HOCON.</param>
    public void ReadAll(IConfigurationSection section, string key)
    {
        foreach (var child in section.GetChildren())
            values.AddHocon($"{key}.{WithDashes(child.Key)}", child.Path, Hocon(child));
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

    private static string Hocon(IConfigurationSection section)
    {
        if (section.Value is { } text) return SettingValues.Quoted(InHocon(text));

        var children = section.GetChildren().ToArray();
        return children.All(child => int.TryParse(child.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            ? $"[{string.Join(", ", children.Select(Hocon))}]"
            : $"{{ {string.Join(", ", children.Select(child => $"{WithDashes(child.Key)} = {Hocon(child)}"))} }}";
    }

    private static string InHocon(string text)
    {
        if (bool.TryParse(text, out var isOn)) return isOn ? "on" : "off";
        return text.Contains(':', StringComparison.Ordinal)
            && TimeSpan.TryParseExact(text, ["c", "g"], CultureInfo.InvariantCulture, out var duration)
                ? Units.Duration(duration)
                : text;
    }

    private static string WithDashes(string name) => string.Concat(name.Select((letter, at) =>
        at > 0 && char.IsAsciiLetterUpper(letter) && char.IsAsciiLetterLower(name[at - 1])
            ? $"-{char.ToLowerInvariant(letter)}"
            : $"{char.ToLowerInvariant(letter)}"));
}
