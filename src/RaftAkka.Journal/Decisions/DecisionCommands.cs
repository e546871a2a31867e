using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>
/// Applies <c>StoreDecisions</c>. Only its preconditions keep concurrent instances of one aggregate
/// consistent, so all of them are checked before anything is stored.
/// </summary>
internal sealed class DecisionCommands(
    Counters counters, IdTable ids, CommandIdTable commandIds, OutcomeTable outcomes, EventCommands events,
    Losses losses, ReminderCommands reminders, IStateReader state, MessageIdentities identities,
    ErasedKeys erasedKeys)
{
    /// <param name="write">A valid write.</param>
    /// <param name="now">Its time in the log, in ticks.</param>
    public JournalReply Store(StoreDecisions write, long now)
    {
        outcomes.Expire(now);
        var decisions = StoredDecision.ReadAll(write.Decisions);
        var edits = decisions.ConvertAll(decision => EditsOf(write, decision));
        var found = ids.Find(write.Id.Span);
        var refusal =
            FindConflict(write, found) ?? FindUsedKey(write.Id.Span, decisions, found) ?? CheckEdits(edits);
        if (refusal is not null) return refusal;

        var id = found ?? ids.FindOrAdd(write.Id.Span);
        var expiry = outcomes.Clocks.OfCallers.Now + write.Retention;
        var hasOnlyDecisions = HasOnlyDecisions(id);
        losses.BeforeWrite(id);
        foreach (var decision in decisions)
        {
            for (var stored = new Unpacker(decision.Events.Span); stored.HasMore;)
                events.Store(write.Id.Span, id, EventFields.Read(ref stored), counters.LastOffset + 1);
            if (decision.Cause is DecidedCommand command) AddKey(id.Record.Number, command, decision, expiry);
        }

        foreach (var some in edits)
            if (some.Count > 0) reminders.ApplyFor(write.Id.Span, some, now);
        outcomes.SetHead(id, new(write.Revision + decisions.Count, hasOnlyDecisions ? id.Highest : 0)
        {
            Retention = counters.HasCatalog ? write.Retention : null,
        });
        return Done.Instance;
    }

    // The acknowledgement comes first, because a handler may schedule its own reminder again.
    private List<ReminderEdit> EditsOf(StoreDecisions write, StoredDecision decision)
    {
        var edits = ReminderEdit.ReadAll(decision.Edits.Span);
        identities.Assign(write.Id.Span, decision.Cause, edits);
        for (var at = 0; at < edits.Count && !decision.Trace.IsEmpty; at++)
            edits[at] = edits[at] with
            {
                Reminder = edits[at].Reminder with { Trace = decision.Trace.ToArray() },
            };
        if (decision.Cause is HandledMessage handled)
            edits.Insert(0, new ReminderEdit(ReminderAction.Acknowledge, handled.Reminder));
        return edits;
    }

    private WriterConflict? FindConflict(StoreDecisions write, KnownId? id)
    {
        // Advance past a snapshot that an entity has left ahead of its events, or it would hide new events.
        if (id is not null && ids.LastUsed(id) is var used && used > id.Highest)
            events.Advance(write.Id.Span, used);

        var mark = counters.HasCatalog && id?.ErasedAt != 0 ? EraseMarks.Find(state, write.Id.Span) : default;
        var floor = counters.HasCatalog ? Numbering.FloorOf(mark, counters.Gaps) : 0;
        var revision =
            id is not null && outcomes.HeadOf(id).Revision is > 0 and var own ? own : mark.Revision;
        var highest = id?.Highest ?? 0;
        var isCurrent =
            (write.Revision, write.Highest, write.Follows) == (revision, highest, Math.Max(highest, floor));
        return isCurrent ? null : new WriterConflict(highest);
    }

    private CommandAlreadyStored? FindUsedKey(
        ReadOnlySpan<byte> persistenceId, List<StoredDecision> decisions, KnownId? id)
    {
        foreach (var decision in decisions)
        {
            if (decision.Cause is not DecidedCommand { Key: var key }) continue;
            if (key.Expiry <= outcomes.Clocks.OfGenerated.Now) return new CommandAlreadyStored();
            if (erasedKeys.Contains(persistenceId, id, key)) return new CommandAlreadyStored();
            if (id is null) continue;

            var (owner, name) = (id.Record.Number, key.Name());
            if (!outcomes.TryFree(owner, name)) return new CommandAlreadyStored();

            // Skip the command id lookup where possible: looking up an absent key visits each of the storage
            // engine's latest tables.
            if (HasOnlyDecisions(id)) continue;
            if (key.Expiry is null && commandIds.Contains(owner, name)) return new CommandAlreadyStored();
        }

        return null;
    }

    private bool HasOnlyDecisions(KnownId id) => outcomes.HeadOf(id).DecidedThrough == id.Highest;

    private JournalRefusal? CheckEdits(List<List<ReminderEdit>> ofEach)
    {
        if (ofEach.TrueForAll(edits => edits.Count == 0)) return null;

        // An earlier decision of the same write may cancel or replace a reminder, too.
        var all = ofEach.SelectMany(edits => edits).ToList();
        var edited = new HashSet<(string Recipient, string Key)>();
        foreach (var (action, reminder, _, _) in all)
        {
            var isFirst = edited.Add((reminder.Recipient, reminder.Key));
            if (action == ReminderAction.Acknowledge && !(isFirst && reminders.IsPending(reminder)))
                return new MessageNotPending();
        }

        return reminders.Refusal(all);
    }

    private void AddKey(long owner, DecidedCommand command, StoredDecision decision, long expiry)
    {
        var (name, isOfCaller) = (command.Key.Name(), command.Key.Expiry is null);
        var hasChanges = !decision.Events.IsEmpty || !decision.Edits.IsEmpty;
        var record = new KeyRecord(
            command.Key.Expiry ?? expiry, IsPermanent: isOfCaller && hasChanges,
            isOfCaller && counters.HasCatalog ? command.WholeFingerprint() : command.Fingerprint.ToArray());
        outcomes.Add(owner, name, record, command.Outcome.Span);

        // Also store the key as a command id, so that tools show it with its event, and an entity that later
        // takes over this persistence id recognizes it.
        if (isOfCaller && !decision.Events.IsEmpty) commandIds.Add(owner, name, counters.LastOffset);
    }
}
