namespace RaftAkka.Hosting.Plans;

/// <summary>What a section of .NET's configuration has given to options, besides their properties.</summary>
internal sealed class SectionValues
{
    /// <summary>The values of settings that fill no property.</summary>
    public List<NamedValue?> Values { get; } = [];

    /// <summary>The mistakes, each with the path of its key.</summary>
    public List<string> Mistakes { get; } = [];

    /// <summary>These values below those of the options' properties.</summary>
    public SettingValues Below(IEnumerable<NamedValue?> properties) =>
        SettingValues.Of(Values.Concat(properties));
}
