using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>What a section of .NET's configuration has given to options, besides their properties.</summary>
internal sealed class SectionValues
{
    private readonly List<string> _warnings = [];

    /// <summary>The values of settings that fill no property.</summary>
    public List<NamedValue?> Values { get; } = [];

    /// <summary>The mistakes, each with the path of its key.</summary>
    public List<string> Mistakes { get; } = [];

    /// <summary>The keys whose items apply.</summary>
    public List<IConfigurationSection> Lists { get; } = [];

    /// <summary>The key of the backup target, if that is empty; otherwise null.</summary>
    public IConfigurationSection? EmptyTargetKey { get; set; }

    /// <summary>These values below those of the options' properties.</summary>
    public SettingValues Below(IEnumerable<NamedValue?> properties) =>
        SettingValues.Of(Values.Concat(properties)) with { Warnings = [.. _warnings] };

    public IEnumerable<string> Warnings(IConfiguration? root) =>
        Lists.Select(list => ShorterList.Warning(list, root)).OfType<string>()
            .Concat(EmptyTarget.Warnings(EmptyTargetKey, root));

    /// <summary>Checks the order of the sources at once, for a reader with the whole configuration.</summary>
    public void CheckSources(IConfiguration root) => _warnings.AddRange(Warnings(root));
}
