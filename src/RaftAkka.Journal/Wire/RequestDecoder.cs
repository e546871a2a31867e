using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Wire;

/// <summary>
/// Decodes each request from its <see cref="RequestFrame"/>. See <see cref="RequestEncoder"/>.
/// </summary>
internal static class RequestDecoder
{
    /// <summary>Decodes a request. <see cref="CommandCheck"/> also checks what a command carries.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a valid request.</exception>
    public static JournalRequest Decode(ReadOnlyMemory<byte> bytes) => Decode(RequestFrame.Decode(bytes));

    public static JournalRequest Decode(in RequestFrame frame) =>
        OfEvents(frame) ?? OfSnapshots(frame) ?? OfReminders(frame) ?? OfProjections(frame)
            ?? OfCopying(frame) ?? ViewFrames.Decode(frame) ?? DecisionFrames.Decode(frame)
            ?? CatalogFrames.Decode(frame) ?? MessageFrames.Decode(frame) ?? EraseFrames.Decode(frame)
            ?? PurgeFrames.Decode(frame)
        ?? throw new InvalidDataException($"the request has the unknown kind {(int)frame.Kind}");

    private static long? Known(long number) => number > 0 ? number - 1 : null;

    private static JournalRequest? OfEvents(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.Write => new WriteEvents(frame.Name, Known: frame.N1, frame.Data)
        {
            Required = frame.N2,
            KnownOffset = Known(frame.N3),
            CommandId = frame.CommandIds,
        },
        FrameKind.DeleteEvents =>
            new DeleteEvents(frame.Name, To: frame.N2) { KnownOffset = Known(frame.N3) },
        FrameKind.Advance => new AdvanceId(frame.Name, To: frame.N2),
        FrameKind.Erase => frame.N1 == 0 ? new EraseId(frame.Name) : new ContinueErasing(frame.Name),
        FrameKind.PollErases => new PollErases(After: frame.N1),
        FrameKind.Read => OfRead(frame) with { KnownOffset = Known(frame.N3) },
        FrameKind.Poll => new PollPage(frame.Source, frame.Name, After: frame.N1),
        FrameKind.Rewind => new Rewind(frame.Source, frame.Name, From: frame.N2, Count: frame.N1),
        FrameKind.ReadGaps => new ReadGaps(frame.Name),
        FrameKind.ReadIdStatus => new ReadIdStatus(frame.Name, CommandIds: frame.Data),
        FrameKind.AdoptRules => new AdoptRules(),
        FrameKind.Ping => new PingJournal(),
        _ => null,
    };

    private static ReadPage OfRead(in RequestFrame frame) =>
        new(frame.Source, frame.Name, After: frame.N1, To: frame.N2);

    private static JournalRequest? OfSnapshots(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.Stage when frame.Data.IsEmpty => new ProbeWrite(),
        FrameKind.Stage => new StageChunk(frame.Name, Upload: frame.N5, Index: frame.N1, frame.Data)
        {
            Known = frame.N2,
            RemainingBytes = frame.N3,
        },
        FrameKind.StoreSnapshot => OfSave(frame, frame.Data),
        FrameKind.StoreSnapshotAhead => OfSaveAhead(frame),
        FrameKind.RemoveSnapshots =>
            new RemoveSnapshots(frame.Name, RangeOf(frame)) { KnownOffset = Known(frame.N5) },
        FrameKind.FindSnapshot => new FindSnapshot(frame.Name, RangeOf(frame), (SnapshotExtras)frame.N5),
        FrameKind.ReadChunk =>
            new ReadChunk(frame.Name, SequenceNr: frame.N2, Upload: frame.N5, Index: frame.N1),
        _ => null,
    };

    private static StoreSnapshot OfSave(in RequestFrame frame, ReadOnlyMemory<byte> lastBytes) =>
        new(frame.Name, SequenceNr: frame.N2, Ticks: frame.N4, lastBytes)
        {
            Chunks = frame.N1,
            KnownOffset = Known(frame.N3),
            Upload = frame.N5,
        };

    private static StoreSnapshotAhead OfSaveAhead(in RequestFrame frame)
    {
        var data = new Unpacker(frame.Data.Span);
        var known = data.Number();
        return new StoreSnapshotAhead(OfSave(frame, data.RestOf(frame.Data)), known);
    }

    private static SnapshotRange RangeOf(in RequestFrame frame) =>
        new(From: frame.N1, To: frame.N2, EarliestTicks: frame.N3, LatestTicks: frame.N4);

    private static JournalRequest? OfReminders(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.WriteWithReminders => new WriteWithReminders(
            frame.Name, Known: frame.N1, frame.Data, frame.Edits)
        {
            Required = frame.N2,
            KnownOffset = Known(frame.N3),
            CommandId = frame.CommandIds,
        },
        FrameKind.ChangeReminders when frame.Source == Source.Id => new ChangeReminders(frame.Edits),
        FrameKind.ClaimReminders
            when frame is { Name.Span: [(byte)'/'], N1: 0, N2: 0, N3: 0, N4: 0, N5: 0 } =>
            new AdoptReminders(),
        FrameKind.ClaimReminders => new ClaimReminders(
            frame.Name, NodeTime: frame.N4, CountMax: frame.N3, MinBackoff: frame.N1, MaxBackoff: frame.N2)
        {
            IgnoresLeaderClock = frame.N5 == 1,
        },
        FrameKind.ReadClaimed => new ReadClaimed(frame.Name, PositionCodec.Decode(frame.Data.Span)),
        FrameKind.ListReminders =>
            new ListReminders(
                frame.Name, CountMax: frame.N2, After: frame.Data)
            { IsOfImport = frame.N1 > 0 },
        FrameKind.ListMessages => OfMessages(frame),
        FrameKind.ListClaimedOnce =>
            new ListClaimedOnce(frame.Name, Since: frame.N1, Before: frame.N2, From: frame.Data),
        FrameKind.ListOverdue =>
            new ListOverdue(DueBefore: frame.N1, AttemptsMin: frame.N2, Before: frame.N3),
        FrameKind.PollReminders => new PollReminders(frame.Name, KnownFirst: frame.N1),
        FrameKind.FindOldestReminder => new FindOldestReminder(frame.Name, Before: frame.N1),
        _ => null,
    };

    private static ListMessages OfMessages(in RequestFrame frame)
    {
        var data = new Unpacker(frame.Data.Span);
        var recipient = data.BytesOf(frame.Data, JournalLimits.ReminderNameBytesMax);
        return new ListMessages(frame.Name, recipient, CountMax: frame.N1, From: data.RestOf(frame.Data));
    }

    private static JournalRequest? OfProjections(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.RegisterProjection =>
            new RegisterProjection(frame.Name, Tag: frame.Data, Workers: frame.N2),
        FrameKind.ClaimSlices =>
            new ClaimSlices(frame.Name, Worker: frame.N3, Token: frame.N5, Tag: frame.Data)
            {
                HasStrayHandler = frame.N2 > 0,
            },
        FrameKind.StoreOffset => new StoreOffset(
            frame.Name, Worker: frame.N3, Token: frame.N5, Offset: frame.N2, EffectCodec.Decode(frame.Data)),
        FrameKind.StoreListedOffset => EffectCodec.DecodeListed(frame),
        FrameKind.ResetWithoutRepeats => new ResetProjection(frame.Name, frame.N2) { DropsRepeats = true },
        FrameKind.PauseProjection when frame.N2 > 0 => new PauseProjection(frame.Name),
        FrameKind.PauseProjection => new ResumeProjection(frame.Name),
        FrameKind.ResetProjection => new ResetProjection(frame.Name, AfterOffset: frame.N2),
        FrameKind.RemoveProjection => new RemoveProjection(frame.Name) { AfterOffset = frame.N2 },
        FrameKind.SkipEvent => new SkipEvent(frame.Name, Offset: frame.N2),
        FrameKind.ReadProgress => new ReadProgress(frame.Name, Worker: frame.N3),
        FrameKind.ListStored when frame.Name.IsEmpty => new ListProjections(frame.Data, CountMax: frame.N2),
        FrameKind.ListStored when frame.N1 == (long)EffectCode.Add =>
            new ListTotals(frame.Name, frame.Data, CountMax: frame.N2),
        FrameKind.ListStored => new ListSkipped(frame.Name, frame.Data, CountMax: frame.N2),
        FrameKind.ReadSlices =>
            new ReadSlices(
                frame.Name, Worker: frame.N3, Token: frame.N5, After: frame.N2, WantedBytes: frame.N1)
            {
                TakesNotices = frame.N4 > 0,
            },
        FrameKind.PollSlices =>
            new PollSlices(
                frame.Name, Worker: frame.N3, Token: frame.N5, After: frame.N2, WantedBytes: frame.N1),
        _ => null,
    };

    private static JournalRequest? OfCopying(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.ImportEvents => new ImportEvents(After: frame.N1, LastOffset: frame.N2, frame.Data)
        {
            Gap = frame.N4 > 0 ? new Gap(Survived: frame.N3, Resumed: frame.N4) : null,
            CommandIds = frame.CommandIds,
        },
        FrameKind.ChangeReminders => new ImportReminders(frame.Edits),
        FrameKind.ImportProjections => new ImportProjections(new PairPage(frame.Data))
        {
            NeedsCatalog = frame.Level == RequestFrame.LevelOfCatalog,
        },
        FrameKind.EndImport => new EndImport(LastOffset: frame.N1),
        FrameKind.ReadImported => new ReadImported(OfRead(frame)),
        FrameKind.ExportCommandIds => new ExportCommandIds(After: frame.N1),
        FrameKind.ExportProjections => new ExportProjections(After: frame.Data),
        _ => null,
    };
}
