using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>What was read from a .NET configuration section, apart from the options' properties.</summary>
internal sealed class SectionValues
{
    private readonly List<string> _warnings = [];
    private readonly List<LostValue> _lost = [];

    /// <summary>The values of settings that fill no property.</summary>
    public List<NamedValue?> Values { get; } = [];

    /// <summary>The mistakes, each with the path of its key.</summary>
    public List<string> Mistakes { get; } = [];

    /// <summary>The keys that were read as lists rather than as single values.</summary>
    public List<IConfigurationSection> Lists { get; } = [];

    /// <summary>The section, with the HOCON key and the name of each setting that it accepts.</summary>
    public (IConfigurationSection Section, List<(string Key, string Name)> Settings)? Origin { get; set; }

    /// <summary>Merges these values with the options' properties, which take priority.</summary>
    public SettingValues Below(IEnumerable<NamedValue?> properties) =>
        SettingValues.Of(Values.Concat(properties)) with { Warnings = [.. _warnings], Lost = [.. _lost] };

    public IEnumerable<string> Warnings(IConfiguration? root) =>
        Lists.Select(list => ShorterList.Warning(list, root)).OfType<string>();

    /// <summary>
    /// The values in the whole configuration that were meant for the section, but do not reach it.
    /// </summary>
    public IEnumerable<LostValue> LostIn(IConfiguration? root) =>
        Origin is var (section, settings) && ProviderOrder.Of(root, section) is { } order
            ? MisspeltVariables.Find(section, settings, root!).Concat(EmptyTarget.HiddenIn(section, order))
            : [];

    /// <summary>Checks the sources now, for a caller that already has the whole configuration.</summary>
    public void CheckSources(IConfiguration root)
    {
        _warnings.AddRange(Warnings(root));
        _lost.AddRange(LostIn(root));
    }
}
