using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>The providers of .NET's configuration, the weakest first. Only its root knows them.</summary>
internal sealed class ProviderOrder
{
    private readonly List<IConfigurationProvider> _providers;

    private ProviderOrder(IConfigurationRoot root) => _providers = [.. Flattened(root)];

    /// <summary>
    /// The order behind a section; null if <paramref name="root"/> is not that section's root.
    /// </summary>
    public static ProviderOrder? Of(IConfiguration? root, IConfigurationSection section) =>
        root is IConfigurationRoot known && known.GetReloadToken() == section.GetReloadToken()
            ? new(known)
            : null;

    /// <summary>Whether the items below a key come from a stronger provider than its text.</summary>
    public bool IsListStronger(string path) =>
        _providers.FindLastIndex(provider => KeysOf(provider, path).Count > 0)
        > _providers.FindLastIndex(provider => provider.TryGet(path, out _));

    /// <summary>A key's strongest text that is not blank; null if no provider has one.</summary>
    public string? StrongestText(string path) => _providers
        .Select(provider => provider.TryGet(path, out var text) ? text?.Trim() : null)
        .LastOrDefault(text => !string.IsNullOrEmpty(text));

    /// <summary>The keys below a key, from the strongest provider that has any.</summary>
    public IReadOnlyCollection<string> StrongestKeys(string path) =>
        _providers.Select(provider => KeysOf(provider, path)).LastOrDefault(keys => keys.Count > 0) ?? [];

    /// <summary>The keys below a key, each as the weakest provider spells it.</summary>
    public IEnumerable<string> FirstSpellings(string path) =>
        _providers.SelectMany(provider => KeysOf(provider, path)).Distinct(StringComparer.OrdinalIgnoreCase);

    private static HashSet<string> KeysOf(IConfigurationProvider provider, string path) =>
        [.. provider.GetChildKeys([], path)];

    // A host adds a whole configuration as one provider.
    private static IEnumerable<IConfigurationProvider> Flattened(IConfigurationRoot root) =>
        root.Providers.SelectMany(provider =>
            provider is ChainedConfigurationProvider { Configuration: IConfigurationRoot inner }
                ? Flattened(inner)
                : [provider]);
}
