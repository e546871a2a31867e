using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Wire;

/// <summary>The frozen bytes of the requests about failing, paced, parked and paused messages.</summary>
internal static class MessageFrames
{
    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        ChangeMessages change => new(FrameKind.ChangeMessages, Source.Id, default)
        {
            N1 = change.NodeTime,
            N2 = change.IgnoresLeaderClock ? 1 : 0,
            Data = change.Edits,
        },
        PauseDeliveries pause =>
            new(FrameKind.PauseDeliveries, Source.Id, pause.Class) { N1 = pause.IsPaused ? 1 : 0 },
        ImportPauses import =>
            new(FrameKind.ImportPauses, Source.Id, default) { Data = import.Pauses.Encode() },
        ListTroubled list => new(FrameKind.ListTroubled, Source.Id, list.Prefix) { Data = list.After },
        ReadDeliveries read => new(FrameKind.ReadDeliveries, Source.Id, read.Prefix),
        _ => null,
    };

    public static JournalRequest? Decode(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.ChangeMessages =>
            new ChangeMessages(frame.Data, NodeTime: frame.N1) { IgnoresLeaderClock = frame.N2 > 0 },
        FrameKind.PauseDeliveries => new PauseDeliveries(frame.Name, IsPaused: frame.N1 > 0),
        FrameKind.ImportPauses => new ImportPauses(Pauses.Decode(frame.Data.Span)),
        FrameKind.ListTroubled => new ListTroubled(frame.Name, After: frame.Data),
        FrameKind.ReadDeliveries => new ReadDeliveries(frame.Name),
        _ => null,
    };
}
