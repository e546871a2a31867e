using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Dispatches each query that reads a view of the state to its feature's reader.</summary>
internal static class JournalReads
{
    /// <exception cref="InvalidDataException">The query cannot be answered; the message says why.</exception>
    public static byte[] Answer(JournalRequest request, IStateReader view)
    {
        var counters = Counters.Read(view);
        var end = counters.Gaps;
        RequireNoLoss(request, end);
        if (request is ReadPage or ReadIdStatus or ReadOutcomes) ImportLock.RequireOpen(view);

        using var items = new Packer(Page.BytesMax);
        return request switch
        {
            ReadPage query => AnswerCodec.Encode(EventReads.Read(query, view, end, items)),
            ReadImported query => AnswerCodec.Encode(EventReads.Read(query.Read, view, end, items)),
            Rewind query => AnswerCodec.Encode(EventReads.StepBack(query, view, end.LastOffset)),
            ReadGaps query =>
                AnswerCodec.Encode(end with { ErasedAt = EraseMarks.OffsetOf(view, query.Id.Span) }),
            ReadIdStatus query => AnswerCodec.Encode(EventReads.StatusOf(query, view, end, items)),
            ExportCommandIds query =>
                AnswerCodec.Encode(CommandIdTable.Read(view, query.After, end.LastOffset, items)),
            ReadOutcomes query => DecisionAnswers.Encode(DecisionReads.StatusOf(query, view, counters)),
            ReadUseOfHeaders => [counters.MayHaveHeaders ? (byte)1 : (byte)0],
            ReadCatalog query => CatalogFrames.Encode(CatalogTable.Read(query, view, end.LastOffset)),
            FindRecipients query => EraseFrames.EncodeAnswer(AggregateRecipients.Find(query, view)),
            ReadMessages query => DecisionAnswers.Encode(StatusReads.MarkIfPaused(
                ReminderReads.List(new ListReminders(query.Prefix, query.CountMax), view), view)),
            ListTroubled query => AnswerCodec.Encode(StatusReads.List(query, view)),
            ReadDeliveries query => StatusReads.Read(query, view).Encode(),
            ExportKeys query => DecisionAnswers.Encode(KeyCopies.Read(query, view, items)),
            ExportMarks query => AnswerCodec.Encode(MarkCopies.Read(query, view, items)),
            FindSnapshot query => AnswerCodec.Encode(SnapshotReads.Find(query, view, end.LastOffset, items)),
            ReadChunk query => SnapshotReads.Chunk(query, view),
            ListReminders query => AnswerCodec.Encode(ReminderReads.List(query, view)),
            ListMessages query => AnswerCodec.Encode(MessageReads.List(query, view)),
            ListClaimedOnce query => AnswerCodec.Encode(MessageReads.List(query, view)),
            ListMessagesOfErased query => AnswerCodec.Encode(MessagesOfErased.List(query, view)),
            ReadUnpurged => PurgeTable.Read(view).Encode(),
            ListOverdue query => OverdueReads.List(query, view).Encode(),
            FindOldestReminder query => AnswerCodec.Encode(ReminderReads.Oldest(query, view)),
            ReadClaimed query => AnswerCodec.Encode(ReminderReads.Claimed(query, view)),
            ReadSlices query =>
                AnswerCodec.Encode(ProjectionReads.Events(query, view, end.LastOffset, items)),
            ReadProgress query => AnswerCodec.Encode(ProjectionReads.Progress(query, view, end.LastOffset)),
            ListStored query => AnswerCodec.Encode(ProjectionReads.List(query, view, items)),
            ListHolders query => AnswerCodec.Encode(ProjectionReads.Holders(query, view, items)),
            ExportProjections query => AnswerCodec.Encode(ProjectionPairs.Read(query, view, items)),
            ReadView query => AnswerCodec.Encode(ViewAnswers.Read(query, view, end.LastOffset, items)),
            FindDeleted query => AnswerCodec.Encode(ViewAnswers.Search(query, view)),
            ListViews query => AnswerCodec.Encode(ViewAnswers.List(query, view, items)),
            ListSkips query => AnswerCodec.Encode(SkipTable.List(query, view, items)),
            ExportViews query => AnswerCodec.Encode(ViewPairs.Read(query, view, items)),
            _ => throw new InvalidDataException($"{request.GetType().Name} is no query of the state"),
        };
    }

    /// <summary>Throws if the query's position lies in a gap of lost offsets.</summary>
    /// <exception cref="InvalidDataException">The sender has seen lost events.</exception>
    public static void RequireNoLoss(JournalRequest request, Gaps end)
    {
        if ((request as IPositionedQuery)?.LostIn(end) is { } gap)
            throw new InvalidDataException(gap.Explanation);
    }
}
