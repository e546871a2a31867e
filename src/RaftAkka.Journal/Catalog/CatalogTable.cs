using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Catalog;

/// <summary>Keeps what the releases of the application have recorded about themselves.</summary>
/// <remarks>
/// <code>
/// Z                   the revision, and the last offset of unlisted events (CatalogHead)
/// Z name              an entry                                             (CatalogEntry)
/// </code>
/// </remarks>
internal sealed class CatalogTable(IStateWriter state, Counters counters)
{
    private const int PageBytesMax = 256 * 1024;

    private static ReadOnlySpan<byte> HeadKey => "Z"u8;

    public static CatalogPage? Read(ReadCatalog query, IStateReader view, long lastOffset)
    {
        if (FindHead(view) is not { } head) return null;

        var (entries, bytes) = (new List<CatalogEntry>(), 0);
        using var rows = view.Scan([.. HeadKey, .. query.After.Span, 0], Keys.EndOf(HeadKey));
        while (rows.MoveNext())
        {
            if (bytes > PageBytesMax) return new CatalogPage(head, lastOffset, IsLast: false, entries);

            entries.AddRange(CatalogEntry.ReadAll(rows.Value.ToArray()));
            bytes += rows.Value.Length;
        }

        return new CatalogPage(head, lastOffset, IsLast: true, entries);
    }

    public static List<CatalogEntry> ReadUnder(ReadOnlySpan<byte> prefix, IStateReader view)
    {
        var entries = new List<CatalogEntry>();
        using var rows = view.Scan([.. HeadKey, .. prefix], Keys.EndOf([.. HeadKey, .. prefix]));
        while (rows.MoveNext()) entries.AddRange(CatalogEntry.ReadAll(rows.Value.ToArray()));
        return entries;
    }

    public Done Adopt()
    {
        if (FindHead(state) is null) Write(new CatalogHead(Revision: 0, counters.LastOffset));
        return Done.Instance;
    }

    public JournalReply Change(ChangeCatalog change)
    {
        Adopt();
        var head = FindHead(state)!.Value;
        if (change.Revision is { } required && required != head.Revision) return new CatalogChanged();

        if (change.Clears) state.DeleteRange([.. HeadKey, 0], Keys.EndOf(HeadKey));

        var next = head with { Revision = head.Revision + 1 };
        using var value = new Packer();
        foreach (var entry in CatalogEntry.ReadAll(change.Entries))
        {
            byte[] key = [.. HeadKey, .. Encoding.UTF8.GetBytes(entry.Name)];
            if (change.KeepsExisting && state.Find(key) is not null) continue;

            var stamped = change.IsImport
                ? entry
                : entry with { Revision = next.Revision, Offset = counters.LastOffset };
            next = next with { Revision = Math.Max(next.Revision, stamped.Revision) };
            state.Put(key, stamped.WriteTo(value.Clear()).Written);
        }

        if (value.Length > 0) Write(next);
        return Done.Instance;
    }

    /// <summary>
    /// Marks all events so far as unlisted. Call it at the end of an import, because no instance has recorded
    /// the classes of imported events.
    /// </summary>
    public void OnImported()
    {
        if (counters.HasCatalog && FindHead(state) is { } head)
            Write(new CatalogHead(head.Revision + 1, counters.LastOffset));
    }

    private static CatalogHead? FindHead(IStateReader reader)
    {
        if (reader.Find(HeadKey) is not { } stored) return null;

        var fields = new Unpacker(stored);
        return new CatalogHead(fields.Number(), fields.Number());
    }

    private void Write(CatalogHead head)
    {
        using var fields = new Packer();
        state.Put(HeadKey, fields.Number(head.Revision).Number(head.UnlistedThrough).Written);
    }
}
