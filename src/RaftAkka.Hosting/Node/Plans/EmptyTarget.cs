using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Finds an empty backup target that overrides the target of a lower-priority source, such as a variable that
/// was left empty.
/// </summary>
internal static class EmptyTarget
{
    public const string Key = "backup.target";

    /// <summary>
    /// Reports an empty target in a section that overrides one from a lower-priority configuration provider.
    /// </summary>
    public static IEnumerable<LostValue> HiddenIn(IConfigurationSection section, ProviderOrder order)
    {
        var key = section.GetSection(nameof(RaftNodeSettings.BackupTarget));
        if (string.IsNullOrWhiteSpace(key.Value)
            && TargetRules.Resolve(order.StrongestText(key.Path), home: "") is not null)
            yield return new(Key, Mistake(key.Path));
    }

    /// <summary>For a server without backups: reports an empty target that overrides a real one.</summary>
    /// <param name="sources">The sources, highest priority first.</param>
    public static IEnumerable<string> Mistakes(IReadOnlyList<SettingValues> sources)
    {
        var layers = new SettingLayers(sources);
        if (layers.Reader([]).Has(Key)) yield break;

        var withText = new SettingLayers([.. sources.Where(source => source.Has(Key))]);
        if (TargetRules.Resolve(withText.Reader([]).Text(Key), withText.HomeOf(Key)) is not null)
            yield return Mistake(layers.NameOf(Key));
    }

    private static string Mistake(string name) =>
        $"{name} is empty, which turns off the backups to the target in a weaker source, such as a file. To "
        + "keep those backups, remove the empty setting. To do without them, set it to off.";
}
