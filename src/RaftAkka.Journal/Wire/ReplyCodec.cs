using System.Text;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Wire;

/// <summary>How a command ended, in bytes. The numbers are part of the format.</summary>
internal enum ReplyCode
{
    Done = 0,
    More = 1,
    Conflict = 2,
    Gone = 3,
    Lost = 4,
    Erased = 5,
    UnknownRecipient = 16,
    TooManyReminders = 17,
    NotPending = 18,
    NotReached = 19,
    TooManyViews = 20,
    ViewInUse = 21,
    CommandAlreadyStored = 22,
    MessageNotPending = 23,
    SkipRefused = 30,
    MessagePending = 32,
    ListMissing = 44,
}

/// <summary>
/// The frozen bytes of every reply: a code, two numbers, and data up to the end. The usual reply is empty.
/// </summary>
internal readonly record struct ReplyFrame(
    ReplyCode Code, long N1 = 0, long N2 = 0, ReadOnlyMemory<byte>? Data = null)
{
    public static ReplyFrame Decode(ReadOnlyMemory<byte> bytes)
    {
        var fields = new Unpacker(bytes.Span);
        if (!fields.HasMore) return default;

        // The data is copied, because the answer's buffer also holds the results of other calls.
        return new((ReplyCode)fields.Number(), fields.Number(), fields.Number(), fields.Rest.ToArray());
    }

    public byte[] Encode()
    {
        if (this is { Code: ReplyCode.Done, N1: 0, N2: 0, Data: null }) return [];

        using var fields = new Packer();
        return fields.Number((long)Code).Number(N1).Number(N2).Raw(Data.GetValueOrDefault().Span).ToArray();
    }
}

/// <summary>
/// Converts replies to and from their <see cref="ReplyFrame"/>s. Released commands share reply codes, so a
/// code's meaning depends on the command.
/// </summary>
internal static class ReplyCodec
{
    public static byte[] Encode(JournalReply reply) => FrameOf(reply).Encode();

    /// <exception cref="InvalidDataException">The bytes are not a reply to that command.</exception>
    public static JournalReply Decode(JournalCommand command, ReadOnlyMemory<byte> bytes)
    {
        var frame = ReplyFrame.Decode(bytes);
        var data = frame.Data.GetValueOrDefault();
        return (frame.Code, command) switch
        {
            (ReplyCode.Done, StageChunk) => new ChunkStaged(Upload: frame.N1),
            (ReplyCode.Done, ChangeReminders or ImportReminders) => new RemindersChanged(Found: frame.N2),
            (ReplyCode.Done, ChangeMessages) => new RemindersChanged(Found: frame.N2),
            (ReplyCode.Done, ClaimReminders) =>
                new RemindersClaimed(First: frame.N1, LeaderTime: frame.N2, PositionCodec.Decode(data.Span)),
            (ReplyCode.Done, ClaimSlices) => new SlicesClaimed(After: frame.N1, FollowsLoss: frame.N2 > 0)
            {
                WantsList = !data.IsEmpty,
            },
            (ReplyCode.Done, StoreOffset) when frame.N1 > 0 => new StoredUnlisted(),
            (ReplyCode.ListMissing, _) => new ListMissing(),
            (ReplyCode.Done, RegisterView) => new ViewRegistered(new ViewHold(frame.N1, frame.N2 > 0)),
            (ReplyCode.Done, _) => Done.Instance,

            (ReplyCode.More, DeleteEvents) => new DeleteContinues(To: frame.N1),
            (ReplyCode.More, RemoveSnapshots) => new RemovalContinues(From: frame.N1),
            (ReplyCode.More, EraseId or EraseWithRecipients or ContinueErasing) =>
                new EraseContinues(HasRemovedId: frame.N2 > 0, Dropped: frame.N1),
            (ReplyCode.Conflict, EraseId or EraseWithRecipients) => new ImportUnfinished(),
            (ReplyCode.MessagePending, _) => EraseFrames.PendingOf(frame),

            (ReplyCode.More, ReleaseEvents) => new ReleaseContinues(After: frame.N1),
            (ReplyCode.Conflict, WriteEvents or StoreOffset) when frame.N2 > 0 =>
                new IdOfAggregate(data, Highest: frame.N1),
            (ReplyCode.Conflict, WriteEvents or StoreSnapshotAhead) => new WriterConflict(Highest: frame.N1),
            (ReplyCode.Conflict, ChangeReminders or ClaimReminders or ViewCommand) => new ImportUnfinished(),
            (ReplyCode.Conflict, StoreDecisions) => new WriterConflict(Highest: frame.N1),
            (ReplyCode.Conflict, ChangeCatalog) => new CatalogChanged(),
            (ReplyCode.Conflict, ChangeMessages or PauseDeliveries) => new ImportUnfinished(),
            (ReplyCode.Conflict, ImportKeys or ImportMarks or ImportPauses) => new NotImporting(),
            (ReplyCode.Conflict, RegisterProjection) => new TooManyProjections(),
            (ReplyCode.Conflict, StoreOffset) when !data.IsEmpty => new NumbersUsedUp(data),
            (ReplyCode.Conflict, StoreOffset or ResetProjection) => new UnknownOffset(),
            (ReplyCode.Conflict, ImportEvents or EndImport) => new ImportConflict(After: frame.N1),
            (ReplyCode.Conflict, ImportReminders or ImportProjections or ImportViews) => new NotImporting(),

            (ReplyCode.Gone, StageChunk or StoreSnapshot or ProbeWrite) => new UploadGone(),
            (ReplyCode.Gone, ClaimSlices or StoreOffset) => new NotOwner(),
            (ReplyCode.Gone, ProjectionCommand) => new UnknownProjection(),

            (ReplyCode.Gone, ViewCommand) => new UnknownView(),
            (ReplyCode.Lost, _) => new HistoryLost(Survived: frame.N1, LastOffset: frame.N2),
            (ReplyCode.Erased, _) => new HistoryErased(LastOffset: frame.N2),
            (ReplyCode.UnknownRecipient, _) => new UnknownRecipient(Encoding.UTF8.GetString(data.Span)),
            (ReplyCode.TooManyReminders, _) =>
                new TooManyReminders(Encoding.UTF8.GetString(data.Span), frame.N1),
            (ReplyCode.NotPending, _) => new NotPending(),
            (ReplyCode.NotReached, _) => new NotReached(Offset: frame.N1),
            (ReplyCode.TooManyViews, _) => new TooManyViews(),
            (ReplyCode.ViewInUse, _) => new ViewInUse(),
            (ReplyCode.SkipRefused, _) => new SkipRefused((SkipObstacle)frame.N1),
            (ReplyCode.CommandAlreadyStored, _) => new CommandAlreadyStored(),
            (ReplyCode.MessageNotPending, _) => new MessageNotPending(),
            _ => throw new InvalidDataException(
                $"The reply to {command.GetType().Name} has the unknown code {(int)frame.Code}."),
        };
    }

    private static ReplyFrame FrameOf(JournalReply reply) => reply switch
    {
        Done => default,
        ChunkStaged staged => new(ReplyCode.Done, staged.Upload),
        RemindersChanged changed => new(ReplyCode.Done, N2: changed.Found),
        RemindersClaimed claimed =>
            new(ReplyCode.Done, claimed.First, claimed.LeaderTime, PositionCodec.Encode(claimed.Positions)),
        SlicesClaimed claimed => new(
            ReplyCode.Done, claimed.After, claimed.FollowsLoss ? 1 : 0,
            claimed.WantsList ? new byte[] { 1 } : default(ReadOnlyMemory<byte>?)),
        StoredUnlisted => new(ReplyCode.Done, N1: 1),
        ListMissing => new(ReplyCode.ListMissing),

        DeleteContinues more => new(ReplyCode.More, more.To),
        RemovalContinues more => new(ReplyCode.More, more.From),
        EraseContinues more => new(ReplyCode.More, more.Dropped, more.HasRemovedId ? 1 : 0),
        MessagePending pending => EraseFrames.FrameOf(pending),

        WriterConflict conflict => new(ReplyCode.Conflict, conflict.Highest),

        // An instance of 0.8.0 reads this reply as a writer conflict, or as used-up sequence numbers, and
        // stops too.
        IdOfAggregate taken => new(ReplyCode.Conflict, taken.Highest, N2: 1, taken.Id),
        ImportConflict conflict => new(ReplyCode.Conflict, conflict.After),
        NumbersUsedUp usedUp => new(ReplyCode.Conflict, Data: usedUp.Id),
        ImportUnfinished or NotImporting or TooManyProjections or UnknownOffset => new(ReplyCode.Conflict),
        CatalogChanged => new(ReplyCode.Conflict),
        UploadGone or NotOwner or UnknownProjection or UnknownView => new(ReplyCode.Gone),

        HistoryLost lost => new(ReplyCode.Lost, lost.Survived, lost.LastOffset),
        HistoryErased erased => new(ReplyCode.Erased, N2: erased.LastOffset),
        UnknownRecipient unknown =>
            new(ReplyCode.UnknownRecipient, Data: Encoding.UTF8.GetBytes(unknown.Queue)),
        TooManyReminders full =>
            new(ReplyCode.TooManyReminders, full.Count, Data: Encoding.UTF8.GetBytes(full.Queue)),
        NotPending => new(ReplyCode.NotPending),
        NotReached behind => new(ReplyCode.NotReached, behind.Offset),
        ViewRegistered view => new(ReplyCode.Done, view.Hold.Token, view.Hold.IsWhole ? 1 : 0),
        ReleaseContinues more => new(ReplyCode.More, more.After),
        TooManyViews => new(ReplyCode.TooManyViews),
        ViewInUse => new(ReplyCode.ViewInUse),
        SkipRefused refused => new(ReplyCode.SkipRefused, (long)refused.Obstacle),
        CommandAlreadyStored => new(ReplyCode.CommandAlreadyStored),
        MessageNotPending => new(ReplyCode.MessageNotPending),
        _ => throw new ArgumentException($"{reply.GetType().Name} has no bytes.", nameof(reply)),
    };
}
