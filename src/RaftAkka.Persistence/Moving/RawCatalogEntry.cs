using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Moving;

/// <summary>An entry of the catalog. Its offset stays valid, because an import keeps offsets.</summary>
internal sealed record RawCatalogEntry(string Name, long Revision, long Offset, string Value) : RawRecord
{
    /// <summary>All entries but the progress of the scan, which every import starts again.</summary>
    public static async Task<IEnumerable<RawCatalogEntry>> ReadAllAsync(JournalClient client)
    {
        try
        {
            var catalog = await client.ReadCatalogAsync(default).ConfigureAwait(false);
            return from entry in catalog?.Under("") ?? []
                   where entry.Name != ClassScan.Name
                   select new RawCatalogEntry(
                       entry.Name, entry.Revision, entry.Offset, Encoding.UTF8.GetString(entry.Value.Span));
        }
        catch (QueryFailedException e) when (e.IsFinal)
        {
            return [];   // The server runs 0.8.0.
        }
    }

    /// <exception cref="InvalidDataException">The entry is beyond a limit.</exception>
    public void WriteTo(Packer item)
    {
        var value = Encoding.UTF8.GetBytes(Value);
        var entry = new CatalogEntry(Name, value) { Revision = Revision, Offset = Offset };
        CatalogEntry.ReadAll(entry.WriteTo(item).WrittenMemory);
    }

    public override string ToString() => $"the catalog's entry \"{Name}\"";
}
