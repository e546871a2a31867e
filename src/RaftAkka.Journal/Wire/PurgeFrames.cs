using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Wire;

/// <summary>The frozen bytes of the requests of a purge.</summary>
internal static class PurgeFrames
{
    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        EndPurge end => new(FrameKind.EndPurge, Source.Id, default) { N1 = end.Revision, N2 = end.Began },
        ReadUnpurged => new(FrameKind.ReadUnpurged, Source.Id, default),
        ListMessagesOfErased list =>
            new(FrameKind.ListMessagesOfErased, Source.Id, default) { Data = list.From },
        ListHolders list => new(FrameKind.ListHolders, Source.Id, default) { N1 = list.Through },
        _ => null,
    };

    public static JournalRequest? Decode(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.EndPurge => new EndPurge(Revision: frame.N1, Began: frame.N2),
        FrameKind.ReadUnpurged => new ReadUnpurged(),
        FrameKind.ListMessagesOfErased => new ListMessagesOfErased(From: frame.Data),
        FrameKind.ListHolders => new ListHolders(Through: frame.N1),
        _ => null,
    };
}
