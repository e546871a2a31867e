using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Sources of settings, highest priority first. A setting gets its value from the first source that has it.
/// </summary>
internal sealed class SettingLayers(params IReadOnlyList<SettingValues> sources)
{
    /// <summary>The HOCON of all sources.</summary>
    public Config Config { get; } = sources.Aggregate(
        Config.Empty, (upper, lower) => lower.Config.IsEmpty ? upper : upper.WithFallback(lower.Config));

    public IReadOnlyList<string> Warnings => [.. sources.SelectMany(source => source.Warnings)];

    /// <summary>A mistake for each secret whose optional variable is missing, unless TLS is on.</summary>
    public IEnumerable<string> LostSecrets =>
        from section in sources.Select(source => source.Section).OfType<HoconValue>()
        from key in HoconTree.UnsetKeysOf(section).Intersect(SettingKeys.OfSecret)
        where !TlsSettings.IsOn(Config)
        select $"The variable in {InHocon(key)} is not set, so TLS would be off. Set it, or write "
            + $"{key} = off before that line if you mean that.{HoconTree.Where(section)}";

    /// <summary>Reads single keys, and leaves unknown ones alone.</summary>
    public SettingReader Reader(List<string> mistakes) =>
        new(HoconTree.Find(Config.Root, SettingKeys.Root), SettingKeys.Root, mistakes);

    /// <summary>The name of a setting in its source.</summary>
    public string NameOf(string key) => SourceOf(key)?.Names.GetValueOrDefault(key) ?? InHocon(key);

    /// <summary>Whether a source gives the setting a value.</summary>
    public bool IsSet(string key)
    {
        if (SourceOf(key) is not { } source || HoconTree.Find(Config.Root, InHocon(key)) is not { } value)
            return false;

        return source.Names.ContainsKey(key) || !sources.Any(one => one.MayHoldDefaults)
            || value.ToString() != ReferenceConfig.Default.GetValue(InHocon(key))?.ToString();
    }

    /// <summary>
    /// The base directory for a relative path in a setting; empty for the working directory.
    /// </summary>
    public string HomeOf(string key) => IsSet(key) ? SourceOf(key)!.Home : "";

    private static string InHocon(string key) => $"{SettingKeys.Root}.{key}";

    private SettingValues? SourceOf(string key) =>
        sources.FirstOrDefault(source => HoconTree.Find(source.Section, key) is not null);
}
