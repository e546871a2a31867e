using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Wire;

/// <summary>The frozen bytes of the aggregates' requests, and the rules for a valid write.</summary>
internal static class DecisionFrames
{
    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        StoreLargeDecision write => FrameOf(write) with
        {
            Kind = FrameKind.StoreLargeDecision,
            Data = RepeatedHeaders.Pack(write.Decisions.Span, write.Headers),
        },
        StoreDecisions write => FrameOf(write),
        ReadOutcomes read => new(FrameKind.ReadOutcomes, Source.Id, read.Id)
        {
            N1 = read.WithNumbering ? 1 : 0,
            Data = EncodeKeys(read.Keys),
        },
        ReadMessages read => new(FrameKind.ReadMessages, Source.Id, read.Prefix) { N1 = read.CountMax },
        ExportKeys export =>
            new(FrameKind.ExportKeys, Source.All, default) { N1 = export.Owner, Data = export.From },
        ImportKeysWithHashes import =>
            new(FrameKind.ImportKeysWithHashes, Source.Id, default) { Data = import.Groups },
        ImportKeys import => new(FrameKind.ImportKeys, Source.All, default) { Data = import.Groups },
        ExportMarks export => new(FrameKind.ExportMarks, Source.All, default) { Data = export.After },
        ImportMarks import => new(FrameKind.ImportMarks, Source.All, default) { Data = import.Pairs.Bytes },
        AdoptHeaders => new(FrameKind.AdoptHeaders, Source.Id, default),
        ReadUseOfHeaders => new(FrameKind.ReadUseOfHeaders, Source.Id, default),
        _ => null,
    };

    public static JournalRequest? Decode(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.StoreDecisions when frame.Level == RequestFrame.LevelOfHeaders =>
            new StoreDecisionsWithHeaders(WriteOf(frame)),
        FrameKind.StoreDecisions => WriteOf(frame),
        FrameKind.StoreLargeDecision => LargeWriteOf(frame),
        FrameKind.ReadOutcomes =>
            new ReadOutcomes(frame.Name, DecodeKeys(frame.Data.Span)) { WithNumbering = frame.N1 == 1 },
        FrameKind.ReadMessages => new ReadMessages(frame.Name, CountMax: frame.N1),
        FrameKind.ExportKeys => new ExportKeys(Owner: frame.N1, From: frame.Data),
        FrameKind.ImportKeys => new ImportKeys(frame.Data),
        FrameKind.ImportKeysWithHashes => new ImportKeysWithHashes(frame.Data),
        FrameKind.ExportMarks => new ExportMarks(After: frame.Data),
        FrameKind.ImportMarks => new ImportMarks(new PairPage(frame.Data)),
        FrameKind.AdoptHeaders => new AdoptHeaders(),
        FrameKind.ReadUseOfHeaders => new ReadUseOfHeaders(),
        _ => null,
    };

    /// <exception cref="InvalidDataException">The write is invalid.</exception>
    public static void Check(StoreDecisions write)
    {
        if (write.Retention == 0 || write.Retention > ExpiryClocks.TicksMax)
            throw new InvalidDataException("the retention of a write is out of range");

        var decisions = StoredDecision.ReadAll(write.Decisions);
        if (decisions is []) throw new InvalidDataException("a write has no decision");

        var keys = decisions.Count > 1 ? new HashSet<CommandKey>() : null;
        var (last, edits) = (write.Follows, 0);
        foreach (var decision in decisions)
        {
            if (decision.Cause is DecidedCommand command && keys?.Add(command.Key) == false)
                throw new InvalidDataException("two decisions of a write have the same key");
            last = CheckEvents(decision.Events.Span, last);
            edits += CheckEdits(decision.Edits.Span, write.NeedsLevelOfCatalog);
        }

        if (last - write.Follows > JournalLimits.WriteEventsMax || edits > JournalLimits.ReminderEditsMax)
            throw new InvalidDataException(
                $"a write has at most {JournalLimits.WriteEventsMax} events, and changes at most "
                + $"{JournalLimits.ReminderEditsMax} reminders");
    }

    public static RequestFrame FrameOf(StoreDecisions write) =>
        new(FrameKind.StoreDecisions, Source.Id, write.Id)
        {
            Level = write.NeedsLevelOfCatalog ? RequestFrame.LevelOfCatalog
                : write is StoreDecisionsWithHeaders ? RequestFrame.LevelOfHeaders : default,
            N1 = write.Revision,
            N2 = write.Highest,
            N3 = write.KnownOffset ?? 0,
            N4 = write.Retention,
            N5 = write.Floor,
            Data = write.Decisions,
        };

    public static StoreLargeDecision LargeWriteOf(in RequestFrame frame)
    {
        var (decision, headers) = RepeatedHeaders.Unpack(frame.Data.Span);
        return new(WriteOf(frame with { Data = decision }), headers);
    }

    public static StoreDecisions WriteOf(in RequestFrame frame) =>
        new(frame.Name, frame.N1, frame.N2, frame.Data)
        {
            KnownOffset = frame.N3,
            Retention = frame.N4,
            Floor = frame.Level == RequestFrame.LevelOfCatalog ? frame.N5 : 0,
            HasLanes = frame is { Level: RequestFrame.LevelOfCatalog, N5: 0 },
        };

    private static long CheckEvents(ReadOnlySpan<byte> bytes, long last)
    {
        for (var events = new Unpacker(bytes); events.HasMore; last++)
        {
            var next = EventFields.Read(ref events);
            if (next.SequenceNr - 1 != last)
                throw new InvalidDataException($"sequence number {next.SequenceNr} follows {last}");
            if (next.Whole.Length > JournalLimits.WriteBytesMax)
                throw new InvalidDataException($"an event has {next.Whole.Length} bytes");
            next.CheckTags();
        }

        return last;
    }

    private static int CheckEdits(ReadOnlySpan<byte> bytes, bool mayHaveLanes)
    {
        var edits = ReminderEdit.ReadAll(bytes);
        foreach (var edit in edits)
            if ((!edit.Schedules && edit.Action != ReminderAction.Cancel)
                || (edit.Pace is not null && !mayHaveLanes))
                throw new InvalidDataException($"the action {edit.Action} does not fit the request");
        return edits.Count;
    }

    private static byte[] EncodeKeys(IReadOnlyList<CommandKey> keys)
    {
        using var fields = new Packer();
        foreach (var key in keys) key.WriteTo(fields);
        return fields.ToArray();
    }

    private static List<CommandKey> DecodeKeys(ReadOnlySpan<byte> bytes)
    {
        var keys = new List<CommandKey>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
        {
            if (keys.Count == JournalLimits.DecisionsMax)
                throw new InvalidDataException($"a query has at most {keys.Count} keys");
            keys.Add(CommandKey.Read(ref fields));
        }

        return keys;
    }
}
