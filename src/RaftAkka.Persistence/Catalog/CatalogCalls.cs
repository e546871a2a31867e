using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Catalog;

/// <summary>The calls for the catalog that applications, the tool and copies share.</summary>
internal static class CatalogCalls
{
    /// <returns>Null while the journal has no catalog.</returns>
    public static async Task<CatalogContent?> ReadCatalogAsync(
        this JournalClient client, CancellationToken token)
    {
        var (entries, revision) = (new List<CatalogEntry>(), 0L);
        while (true)
        {
            var after = Encoding.UTF8.GetBytes(entries is [.., var last] ? last.Name : "");
            if (await client.QueryAsync(new ReadCatalog(after), token).ConfigureAwait(false) is not { } page)
                return null;

            // A change between two pages may lie before the second one.
            if (entries is not [] && page.Head.Revision != revision)
            {
                entries.Clear();
                continue;
            }

            entries.AddRange(page.Entries);
            revision = page.Head.Revision;
            if (page.IsLast) return new CatalogContent(page.Head, page.LastOffset, entries);
        }
    }

    /// <summary>Reads no entry, because no name in UTF-8 comes after that byte.</summary>
    /// <returns>Null while the journal has no catalog, or its leader has an earlier release.</returns>
    public static async Task<long?> ReadRevisionAsync(this JournalClient client, CancellationToken token)
    {
        try
        {
            var behindAll = new ReadCatalog(new byte[] { 0xFF });
            return (await client.QueryAsync(behindAll, token).ConfigureAwait(false))?.Head.Revision;
        }
        catch (QueryFailedException e) when (e.IsFinal)
        {
            return null;
        }
    }

    /// <summary>Puts entries. More than fit into a command take several, and the first decides.</summary>
    /// <param name="client">The journal.</param>
    /// <param name="revision">The revision that the catalog must have; null for any.</param>
    /// <param name="entries">The entries.</param>
    /// <param name="token">Ends the wait.</param>
    /// <returns>False if the catalog has another revision. Nothing is stored then.</returns>
    public static async Task<bool> TryChangeCatalogAsync(
        this JournalClient client, long? revision, IEnumerable<CatalogEntry> entries, CancellationToken token)
    {
        foreach (var some in InCommands(entries))
        {
            var change = new ChangeCatalog(some) { Revision = revision };
            if (await client.ExecuteAsync(change, token).ConfigureAwait(false) is not Done) return false;

            revision = null;
        }

        return true;
    }

    // No class of an application comes near the limits, and one that did must not keep it from running.
    private static IEnumerable<byte[]> InCommands(IEnumerable<CatalogEntry> entries)
    {
        using var fields = new Packer();
        foreach (var entry in entries.Where(entry => entry.IsWithinLimits))
        {
            if (entry.WriteTo(fields).Length < JournalLimits.WriteBytesMax / 2) continue;

            yield return fields.ToArray();
            fields.Clear();
        }

        if (fields.Length > 0) yield return fields.ToArray();
    }
}
