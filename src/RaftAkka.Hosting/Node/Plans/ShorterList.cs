using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Warns if a list still has trailing items from a longer list in a lower-priority source. .NET merges two
/// lists by index, and applications that replace a single item rely on that.
/// </summary>
internal static class ShorterList
{
    /// <summary>The warning for a key that holds a list; null if none is needed.</summary>
    /// <param name="key">The key.</param>
    /// <param name="root">The whole configuration; null if it is not available.</param>
    public static string? Warning(IConfigurationSection key, IConfiguration? root)
    {
        if (ProviderOrder.Of(root, key) is not { } order) return null;

        var strongest = order.StrongestKeys(key.Path);
        var items = key.GetChildren().ToList();
        var kept = items.SkipWhile(item => strongest.Contains(item.Key))
            .Where(item => !string.IsNullOrEmpty(item.Value)).Select(item => item.Path).ToList();
        return strongest.Contains("0") && kept.Count > 0
            && items.Take(strongest.Count).All(item => strongest.Contains(item.Key))
            ? $"The strongest source of {key.Path} has a shorter list than a weaker one, so the list keeps "
                + $"{string.Join(", ", kept)}. To replace the whole list, write it as one text, or remove it "
                + "from the weaker source."
            : null;
    }
}
