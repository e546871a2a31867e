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

/// <summary>
/// Validates commands. The leader checks a command before appending it to the log, and each server checks it
/// again before applying it, so the rules for a released command kind must never change.
/// </summary>
internal static class CommandCheck
{
    /// <summary>Decodes a command, and checks all of it.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a valid command.</exception>
    public static JournalCommand Decode(ReadOnlyMemory<byte> bytes)
    {
        var frame = RequestFrame.Decode(bytes);
        var request = RequestDecoder.Decode(frame);
        if (request is not JournalCommand command)
            throw new InvalidDataException($"{request.GetType().Name} is a query, not a command");

        var length = (command is StoreSnapshot save ? save.LastBytes : frame.Data).Length;
        if (DataBytesMax(command) is var limit && length > limit)
            throw new InvalidDataException($"the data has {length} bytes; the limit is {limit}");

        if (command is WriteEvents write) CheckEvents(write);
        if (command is WriteEvents { CommandId: { } commandId }) CommandIdText.Check(commandId.Span);
        if (command is StoreDecisions decided) DecisionFrames.Check(decided);
        if (command is ChangeCatalog change) CatalogEntry.ReadAll(change.Entries);
        if (command is ChangeMessages messages) MessageEdit.ReadAll(messages.Edits.Span);
        if (command is ImportKeys keys) KeyGroup.ReadAll(keys.Groups.Span, keys is ImportKeysWithHashes);
        if (command is ImportMarks marks) MarkCopies.Check(marks.Pairs);
        if (command is ImportEvents import) CheckItems(import);
        if (command is ImportEvents { CommandIds: { } commandIds }) CheckCommandIds(commandIds);
        if (command is ImportProjections projections) ProjectionPairs.Check(projections.Pairs);
        if (command is ImportProjections { NeedsCatalog: false } plain
            && ProjectionPairs.NeedsCatalog(plain.Pairs))
            throw new InvalidDataException("a projection's state needs a later format than the request has");
        if (command is ProjectionCommand ofProjection) CheckProjection(ofProjection);
        if (command is ImportViews views) ViewPairs.Check(views.Pairs);
        if (command is ImportViews { HasSkips: false } early && ViewPairs.HasSkips(early.Pairs))
            throw new InvalidDataException("a view's skip needs a later format than the request has");
        if (command is NamedViewCommand ofView) ViewFrames.Check(ofView);
        if (!frame.Edits.IsEmpty) CheckEdits(frame.Edits.Span, command, frame.Level);
        if (command is StoreOffset store) CheckEffects(store, frame.Level);
        return command;
    }

    private static int DataBytesMax(JournalCommand command) => command switch
    {
        WriteWithReminders write => JournalLimits.WriteBytesMax - write.Edits.Length,
        StoreLargeDecision or StoreAndErase => RepeatedHeaders.PackedBytesMax,
        EraseWithRecipients => JournalLimits.ChunkBytesMax,
        ImportProjections { NeedsCatalog: true } => JournalLimits.WriteBytesMax + JournalLimits.ChunkBytesMax,
        WriteEvents or ImportProjections or StoreDecisions or ImportKeys or ChangeCatalog =>
            JournalLimits.WriteBytesMax,
        ChangeMessages or ImportMarks or ImportPauses => JournalLimits.WriteBytesMax,
        RegisterProjection or ClaimSlices => JournalLimits.TagBytesMax,
        ImportEvents or ImportViews or StoreOffset =>
            JournalLimits.WriteBytesMax + JournalLimits.ChunkBytesMax,
        StageChunk or StoreSnapshot => JournalLimits.ChunkBytesMax,
        NamedViewCommand => CopyReport.BytesMax,
        _ => 0,
    };

    private static void CheckEvents(WriteEvents write)
    {
        var events = new Unpacker(write.Events.Span);
        var (last, count) = (write.Known, 0);
        do
        {
            var next = EventFields.Read(ref events);
            if (next.SequenceNr <= last)
                throw new InvalidDataException($"sequence number {next.SequenceNr} follows {last}");

            if (++count > JournalLimits.WriteEventsMax)
                throw new InvalidDataException($"a write has at most {JournalLimits.WriteEventsMax} events");

            next.CheckTags();
            last = next.SequenceNr;
        }
        while (events.HasMore);
    }

    private static void CheckItems(ImportEvents import)
    {
        var last = import.After;
        for (var items = new Unpacker(import.Items.Span); items.HasMore;)
        {
            var item = ImportItem.Read(ref items);
            item.Event.CheckTags();
            if (item.Offset <= last) throw new InvalidDataException($"offset {item.Offset} follows {last}");

            last = item.Offset ?? last;
        }

        if (import.LastOffset < Math.Max(last, import.Gap?.Resumed ?? 0)
            || import.LastOffset > Gaps.OffsetMax)
            throw new InvalidDataException(
                $"the last offset {import.LastOffset} is below an item, or too high");
    }

    private static void CheckCommandIds(ReadOnlyMemory<byte> items)
    {
        var last = 0L;
        foreach (var (offset, commandId) in Page.ReadItems(items))
        {
            if (offset <= last) throw new InvalidDataException($"offset {offset} follows {last}");

            CommandIdText.Check(commandId.Span);
            last = offset;
        }
    }

    private static void CheckProjection(ProjectionCommand command)
    {
        if (!ProjectionRecord.IsName(command.Name.Span))
            throw new InvalidDataException("a projection's name is empty, too long, or has other characters");
        if (command is RegisterProjection { Workers: 0 or > Slices.Count } register)
            throw new InvalidDataException(
                $"a projection has {register.Workers} workers; expected 1 to 1024");
    }

    private static void CheckEffects(StoreOffset store, byte level)
    {
        if (ContentLevels.OfEffects(store.Effects) > level)
            throw new InvalidDataException("an effect needs a later format than the request has");

        var count =
            store.Effects.OfType<EditReminders>().Sum(some => CheckEdits(some.Edits.Span, store, level))
            + store.Effects.OfType<SendMessages>().Sum(some => ReminderEdit.ReadAll(some.Edits.Span).Count);
        if (count > JournalLimits.ReminderEditsMax)
            throw new InvalidDataException(
                $"a command changes at most {JournalLimits.ReminderEditsMax} reminders");
    }

    // Returns the number of edits.
    private static int CheckEdits(ReadOnlySpan<byte> bytes, JournalCommand command, byte level)
    {
        var edits = ReminderEdit.ReadAll(bytes);
        foreach (var edit in edits)
            if ((edit.Action == ReminderAction.Import) != (command is ImportReminders)
                || (edit.KeepsExisting && level < 2) || edit.Pace is not null
                || (edit.Reminder.NeedsLevelOfCatalog && level < RequestFrame.LevelOfCatalog))
                throw new InvalidDataException($"the action {edit.Action} does not fit the request");
        return edits.Count;
    }
}
