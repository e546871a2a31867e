using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Wire;

/// <summary>
/// Encodes each request as a <see cref="RequestFrame"/>. Tests pin the bytes of every request type.
/// </summary>
internal static class RequestEncoder
{
    // EraseFrames precedes DecisionFrames, because a StoreAndErase is also a StoreDecisions.
    public static byte[] Encode(this JournalRequest request) =>
        (OfEvents(request) ?? OfSnapshots(request) ?? OfReminders(request) ?? OfProjections(request)
            ?? EraseFrames.Encode(request)
            ?? OfCopying(request) ?? ViewFrames.Encode(request) ?? DecisionFrames.Encode(request)
            ?? CatalogFrames.Encode(request) ?? MessageFrames.Encode(request) ?? PurgeFrames.Encode(request)
            ?? throw new ArgumentException($"{request.GetType().Name} has no bytes.", nameof(request)))
        .Encode();

    private static RequestFrame OfId(FrameKind kind, ReadOnlyMemory<byte> id) => new(kind, Source.Id, id);

    private static RequestFrame OfAll(FrameKind kind, ReadOnlyMemory<byte> name = default) =>
        new(kind, Source.All, name);

    // Encodes a known offset plus 1, so 0 means none. Release 0.2.0 ignores the field, and its clients leave
    // it at 0.
    private static long Known(long? offset) => offset + 1 ?? 0;

    private static long Flag(bool isSet) => isSet ? 1 : 0;

    private static RequestFrame WithEdits(RequestFrame frame, ReadOnlyMemory<byte> edits) =>
        frame with { Edits = edits, Level = ContentLevels.OfEdits(edits.Span) };

    private static RequestFrame? OfEvents(JournalRequest request) => request switch
    {
        WriteWithReminders write =>
            WithEdits(OfWrite(write) with { Kind = FrameKind.WriteWithReminders }, write.Edits),
        WriteEvents write => OfWrite(write),
        DeleteEvents delete =>
            OfId(FrameKind.DeleteEvents, delete.Id) with { N2 = delete.To, N3 = Known(delete.KnownOffset) },
        AdvanceId advance => OfId(FrameKind.Advance, advance.Id) with { N2 = advance.To },
        EraseId erase => OfId(FrameKind.Erase, erase.Id),
        ContinueErasing step => OfId(FrameKind.Erase, step.PermittedId) with { N1 = 1 },
        PollErases poll => OfId(FrameKind.PollErases, default) with { N1 = poll.After },
        ReadPage read => OfRead(read),
        PollPage poll => new(FrameKind.Poll, poll.Source, poll.Name) { N1 = poll.After },
        Rewind rewind =>
            new(FrameKind.Rewind, rewind.Source, rewind.Tag) { N1 = rewind.Count, N2 = rewind.From },
        ReadGaps read => OfId(FrameKind.ReadGaps, read.Id),
        ReadIdStatus read => OfId(FrameKind.ReadIdStatus, read.Id) with { Data = read.CommandIds },
        AdoptRules => OfId(FrameKind.AdoptRules, default),
        PingJournal => OfId(FrameKind.Ping, default),
        _ => null,
    };

    private static RequestFrame OfWrite(WriteEvents write) => OfId(FrameKind.Write, write.Id) with
    {
        N1 = write.Known,
        N2 = write.Required,
        N3 = Known(write.KnownOffset),
        CommandIds = write.CommandId,
        Data = write.Events,
    };

    private static RequestFrame OfRead(ReadPage read) => new(FrameKind.Read, read.Source, read.Name)
    {
        N1 = read.After,
        N2 = read.To,
        N3 = Known(read.KnownOffset),
    };

    private static RequestFrame? OfSnapshots(JournalRequest request) => request switch
    {
        ProbeWrite => OfId(FrameKind.Stage, default),
        StageChunk stage => OfId(FrameKind.Stage, stage.Id) with
        {
            N1 = stage.Index,
            N2 = stage.Known,
            N3 = stage.RemainingBytes,
            N5 = stage.Upload,
            Data = stage.Chunk,
        },
        StoreSnapshotAhead save => OfSaveAhead(save),
        StoreSnapshot save => OfSave(save),
        RemoveSnapshots remove =>
            OfRange(
                FrameKind.RemoveSnapshots, remove.Id, remove.Range) with
            { N5 = Known(remove.KnownOffset) },
        FindSnapshot find =>
            OfRange(FrameKind.FindSnapshot, find.Id, find.Range) with { N5 = (long)find.Extras },
        ReadChunk read => OfId(FrameKind.ReadChunk, read.Id) with
        {
            N1 = read.Index,
            N2 = read.SequenceNr,
            N5 = read.Upload,
        },
        _ => null,
    };

    private static RequestFrame OfSave(StoreSnapshot save) => OfId(FrameKind.StoreSnapshot, save.Id) with
    {
        N1 = save.Chunks,
        N2 = save.SequenceNr,
        N3 = Known(save.KnownOffset),
        N4 = save.Ticks,
        N5 = save.Upload,
        Data = save.LastBytes,
    };

    // A frame has only five numbers, so the sixth, Known, is prepended to the data.
    private static RequestFrame OfSaveAhead(StoreSnapshotAhead save)
    {
        using var data = new Packer();
        data.Number(save.Known).Raw(save.LastBytes.Span);
        return OfSave(save) with { Kind = FrameKind.StoreSnapshotAhead, Data = data.ToArray() };
    }

    private static RequestFrame OfRange(
        FrameKind kind, ReadOnlyMemory<byte> id, SnapshotRange range) => OfId(kind, id) with
        {
            N1 = range.From,
            N2 = range.To,
            N3 = range.EarliestTicks,
            N4 = range.LatestTicks,
        };

    private static RequestFrame? OfReminders(JournalRequest request) => request switch
    {
        ChangeReminders change => WithEdits(OfId(FrameKind.ChangeReminders, default), change.Edits),
        ClaimReminders claim => OfId(FrameKind.ClaimReminders, claim.Queue) with
        {
            N1 = claim.MinBackoff,
            N2 = claim.MaxBackoff,
            N3 = claim.CountMax,
            N4 = claim.NodeTime,
            N5 = Flag(claim.IgnoresLeaderClock),
        },
        ReadClaimed read =>
            OfId(FrameKind.ReadClaimed, read.Queue) with { Data = PositionCodec.Encode(read.Positions) },
        ListReminders list => OfId(FrameKind.ListReminders, list.Prefix) with
        {
            N1 = Flag(list.IsOfImport),
            N2 = list.CountMax,
            Data = list.After,
        },
        ListMessages list => OfMessages(list),
        ListClaimedOnce list => OfId(FrameKind.ListClaimedOnce, list.Queue) with
        {
            N1 = list.Since,
            N2 = list.Before,
            Data = list.From,
        },
        ListOverdue list => OfId(FrameKind.ListOverdue, default) with
        {
            N1 = list.DueBefore,
            N2 = list.AttemptsMin,
            N3 = list.Before,
        },
        PollReminders poll => OfId(FrameKind.PollReminders, poll.Queue) with { N1 = poll.KnownFirst },
        FindOldestReminder find => OfId(FrameKind.FindOldestReminder, find.Prefix) with { N1 = find.Before },
        _ => null,
    };

    private static RequestFrame OfMessages(ListMessages list)
    {
        using var data = new Packer();
        data.Bytes(list.Recipient.Span).Raw(list.From.Span);
        return OfId(FrameKind.ListMessages, list.Id) with { N1 = list.CountMax, Data = data.ToArray() };
    }

    private static RequestFrame? OfProjections(JournalRequest request) => request switch
    {
        RegisterProjection add =>
            OfAll(FrameKind.RegisterProjection, add.Name) with { N2 = add.Workers, Data = add.Tag },
        ClaimSlices claim => OfAll(FrameKind.ClaimSlices, claim.Name) with
        {
            N2 = claim.HasStrayHandler ? 1 : 0,
            N3 = claim.Worker,
            N5 = claim.Token,
            Data = claim.Tag,
        },
        StoreOffset { Handled: { } handled } store => OfAll(FrameKind.StoreListedOffset, store.Name) with
        {
            N2 = store.Offset,
            N3 = store.Worker,
            N5 = store.Token,
            Data = EffectCodec.Encode(handled, store.Effects),
        },
        StoreOffset store => OfAll(FrameKind.StoreOffset, store.Name) with
        {
            Level = ContentLevels.OfEffects(store.Effects),
            N2 = store.Offset,
            N3 = store.Worker,
            N5 = store.Token,
            Data = EffectCodec.Encode(store.Effects),
        },
        PauseProjection pause => OfAll(FrameKind.PauseProjection, pause.Name) with { N2 = 1 },
        ResumeProjection resume => OfAll(FrameKind.PauseProjection, resume.Name),
        RemoveProjection remove => OfAll(FrameKind.RemoveProjection, remove.Name),
        ResetProjection { DropsRepeats: true } reset =>
            OfAll(FrameKind.ResetWithoutRepeats, reset.Name) with { N2 = reset.AfterOffset },
        ResetProjection reset => OfAll(FrameKind.ResetProjection, reset.Name) with { N2 = reset.AfterOffset },
        SkipEvent skip => OfAll(FrameKind.SkipEvent, skip.Name) with { N2 = skip.Offset },
        ReadProgress read => OfAll(FrameKind.ReadProgress, read.Name) with { N3 = read.Worker },
        ListProjections list => OfList(list, default, EffectCode.Emit),
        ListTotals list => OfList(list, list.Name, EffectCode.Add),
        ListSkipped list => OfList(list, list.Name, EffectCode.Skip),
        ReadSlices read => OfSlices(FrameKind.ReadSlices, read) with { N4 = read.TakesNotices ? 1 : 0 },
        PollSlices poll => OfSlices(FrameKind.PollSlices, poll),
        _ => null,
    };

    private static RequestFrame OfList(ListStored list, ReadOnlyMemory<byte> name, EffectCode storedBy) =>
        OfAll(FrameKind.ListStored, name) with { N1 = (long)storedBy, N2 = list.CountMax, Data = list.From };

    private static RequestFrame OfSlices(FrameKind kind, SliceQuery query) => OfAll(kind, query.Name) with
    {
        N1 = query.WantedBytes,
        N2 = query.After,
        N3 = query.Worker,
        N5 = query.Token,
    };

    private static RequestFrame? OfCopying(JournalRequest request) => request switch
    {
        ImportEvents import => OfAll(FrameKind.ImportEvents) with
        {
            N1 = import.After,
            N2 = import.LastOffset,
            N3 = import.Gap?.Survived ?? 0,
            N4 = import.Gap?.Resumed ?? 0,
            CommandIds = import.CommandIds,
            Data = import.Items,
        },
        ImportReminders import => WithEdits(OfAll(FrameKind.ChangeReminders), import.Edits),
        ImportProjections import => OfAll(FrameKind.ImportProjections) with
        {
            Level = import.NeedsCatalog ? RequestFrame.LevelOfCatalog : default,
            Data = import.Pairs.Bytes,
        },
        EndImport end => OfAll(FrameKind.EndImport) with { N1 = end.LastOffset },
        ReadImported imported => OfRead(imported.Read) with { Kind = FrameKind.ReadImported },
        ExportCommandIds export => OfAll(FrameKind.ExportCommandIds) with { N1 = export.After },
        ExportProjections export => OfAll(FrameKind.ExportProjections) with { Data = export.After },
        _ => null,
    };
}
