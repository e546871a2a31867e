using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>What a section of .NET's configuration has given to options, besides their properties.</summary>
internal sealed class SectionValues
{
    private readonly List<string> _warnings = [];
    private readonly List<LostValue> _lost = [];

    /// <summary>The values of settings that fill no property.</summary>
    public List<NamedValue?> Values { get; } = [];

    /// <summary>The mistakes, each with the path of its key.</summary>
    public List<string> Mistakes { get; } = [];

    /// <summary>The keys whose items apply.</summary>
    public List<IConfigurationSection> Lists { get; } = [];

    /// <summary>The section, with the key in HOCON and the name of each setting that it takes.</summary>
    public (IConfigurationSection Section, List<(string Key, string Name)> Settings)? Origin { get; set; }

    /// <summary>These values below those of the options' properties.</summary>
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

    /// <summary>Checks the sources at once, for a reader with the whole configuration.</summary>
    public void CheckSources(IConfiguration root)
    {
        _warnings.AddRange(Warnings(root));
        _lost.AddRange(LostIn(root));
    }
}
