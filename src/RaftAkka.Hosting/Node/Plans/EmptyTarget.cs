using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Warns of an empty backup target that hides the target of a weaker source. Applications turn backups off
/// that way, but a variable that was not filled in looks the same.
/// </summary>
internal static class EmptyTarget
{
    private const string Key = "backup.target";

    /// <summary>Whether a key of .NET's configuration is the backup target, and is empty.</summary>
    public static bool Is(IConfigurationSection key) =>
        key.Key.Equals(nameof(RaftNodeSettings.BackupTarget), StringComparison.OrdinalIgnoreCase)
        && string.IsNullOrWhiteSpace(key.Value);

    /// <summary>The warning about an empty key and the weaker providers of its configuration.</summary>
    /// <param name="key">The empty key; null if there is none.</param>
    /// <param name="root">The whole configuration; null if it is not at hand.</param>
    public static IEnumerable<string> Warnings(IConfigurationSection? key, IConfiguration? root)
    {
        if (key is not null && ProviderOrder.Of(root, key)?.StrongestText(key.Path) is { } hidden
            && TargetRules.Resolve(hidden, home: "") is not null)
            yield return Warning(key.Path);
    }

    /// <summary>The warning about the sources of a server that has no backups.</summary>
    /// <param name="sources">The sources, the strongest first.</param>
    public static IEnumerable<string> Warnings(IReadOnlyList<SettingValues> sources)
    {
        var layers = new SettingLayers(sources);
        if (layers.Reader([]).Has(Key)) yield break;

        var withText = new SettingLayers([.. sources.Where(source => source.Has(Key))]);
        if (TargetRules.Resolve(withText.Reader([]).Text(Key), withText.HomeOf(Key)) is not null)
            yield return Warning(layers.NameOf(Key));
    }

    private static string Warning(string name) =>
        $"{name} is empty, which turns off the backups to the target in a weaker source, such as a file. To "
        + "keep those backups, remove the empty setting. To do without them, set it to off.";
}
