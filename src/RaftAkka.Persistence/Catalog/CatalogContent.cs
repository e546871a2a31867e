using System.Security.Cryptography;
using System.Text.Json;

namespace RaftAkka.Persistence.Catalog;

/// <summary>All entries of a journal's catalog at one revision.</summary>
/// <param name="head">Its revision, and the offset up to which events predate the catalog.</param>
/// <param name="lastOffset">The offset of the journal's last event when it was read.</param>
/// <param name="entries">Its entries.</param>
internal sealed class CatalogContent(CatalogHead head, long lastOffset, IEnumerable<CatalogEntry> entries)
{
    private readonly Dictionary<string, CatalogEntry> _byName =
        entries.ToDictionary(entry => entry.Name, StringComparer.Ordinal);

    public long Revision => head.Revision;

    /// <inheritdoc cref="CatalogHead.UnlistedThrough"/>
    public long UnlistedThrough => head.UnlistedThrough;

    public long LastOffset => lastOffset;

    public CatalogEntry? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The entries whose names have a prefix, in the order in which they were last put.</summary>
    public IEnumerable<CatalogEntry> Under(string prefix) => _byName.Values
        .Where(entry => entry.Name.StartsWith(prefix, StringComparison.Ordinal))
        .OrderBy(entry => entry.Revision);
}

/// <summary>Converts the values of entries. A reader ignores the members that it does not know.</summary>
internal static class CatalogValues
{
    public static CatalogEntry EntryOf<T>(string name, T value) =>
        new(name, JsonSerializer.SerializeToUtf8Bytes(value));

    /// <summary>A suffix for an entry's name, so that each distinct value gets its own entry.</summary>
    public static string HashOf<T>(T value) =>
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(value)), 0, 8);

    public static T As<T>(this CatalogEntry entry) => JsonSerializer.Deserialize<T>(entry.Value.Span)!;
}
