using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Wire;

/// <summary>The frozen bytes of the requests of a purge.</summary>
internal static class PurgeFrames
{
    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        EndPurge end => new(FrameKind.EndPurge, Source.Id, default) { N1 = end.Revision, N2 = end.Began },
        ReadUnpurged => new(FrameKind.ReadUnpurged, Source.Id, default),
        ListMessagesOfErased list =>
            new(FrameKind.ListMessagesOfErased, Source.Id, default) { Data = DataOf(list) },
        _ => null,
    };

    public static JournalRequest? Decode(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.EndPurge => new EndPurge(Revision: frame.N1, Began: frame.N2),
        FrameKind.ReadUnpurged => new ReadUnpurged(),
        FrameKind.ListMessagesOfErased => ListOf(frame.Data.Span),
        _ => null,
    };

    private static byte[] DataOf(ListMessagesOfErased list)
    {
        using var fields = new Packer();
        fields.Bytes(list.From.Span);
        foreach (var (region, prefix) in list.Classes) fields.Text(region).Text(prefix);
        return fields.ToArray();
    }

    private static ListMessagesOfErased ListOf(ReadOnlySpan<byte> data)
    {
        var fields = new Unpacker(data);
        var (from, classes) = (fields.Bytes().ToArray(), new List<(string, string)>());
        while (fields.HasMore) classes.Add((fields.Text(), fields.Text()));
        return new ListMessagesOfErased(from, classes);
    }
}
