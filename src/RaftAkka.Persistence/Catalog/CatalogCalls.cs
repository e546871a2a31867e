using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Catalog;

/// <summary>The catalog calls that applications, the CLI, and journal export and import share.</summary>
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

            // If the catalog changed between two pages, the change may affect a page already read, so start
            // over.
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

    /// <summary>
    /// Reads only the revision: it asks for the entries after the byte 0xFF, and no UTF-8 name sorts there.
    /// </summary>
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

    /// <summary>Puts entries. If they need several commands, only the first checks the revision.</summary>
    /// <param name="client">The journal.</param>
    /// <param name="revision">The expected revision of the catalog; null to skip the check.</param>
    /// <param name="entries">The entries.</param>
    /// <param name="token">Ends the wait.</param>
    /// <returns>False if the catalog's revision differs. Nothing is stored then.</returns>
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

    // Leaves out entries above the size limits. No real class comes near them, and one that did must not stop
    // the application.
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
