using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Wire;

/// <summary>The frozen bytes of the catalog's requests and of its pages.</summary>
internal static class CatalogFrames
{
    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        AdoptCatalog => new(FrameKind.AdoptCatalog, Source.Id, default),
        ChangeCatalog change => new(FrameKind.ChangeCatalog, Source.Id, default)
        {
            N1 = change.Revision + 1 ?? 0,
            N2 = change.KeepsExisting ? 1 : 0,
            N3 = change.IsImport ? 1 : 0,
            N4 = change.Clears ? 1 : 0,
            Data = change.Entries,
        },
        ReadCatalog read => new(FrameKind.ReadCatalog, Source.Id, read.After),
        _ => null,
    };

    public static JournalRequest? Decode(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.AdoptCatalog => new AdoptCatalog(),
        FrameKind.ChangeCatalog => new ChangeCatalog(frame.Data)
        {
            Revision = frame.N1 > 0 ? frame.N1 - 1 : null,
            KeepsExisting = frame.N2 > 0,
            IsImport = frame.N3 > 0,
            Clears = frame.N4 > 0,
        },
        FrameKind.ReadCatalog => new ReadCatalog(After: frame.Name),
        _ => null,
    };

    public static byte[] Encode(CatalogPage? page)
    {
        if (page is null) return [];

        using var fields = new Packer();
        fields.Number(page.Head.Revision).Number(page.Head.UnlistedThrough).Number(page.LastOffset);
        return fields.Number(page.IsLast ? 1 : 0).Raw(CatalogEntry.Encode(page.Entries)).ToArray();
    }

    public static CatalogPage? DecodePage(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        return fields.HasMore
            ? new CatalogPage(
                new CatalogHead(fields.Number(), fields.Number()), fields.Number(), fields.Number(1) == 1,
                CatalogEntry.ReadAll(fields.RestOf(bytes)))
            : null;
    }
}
