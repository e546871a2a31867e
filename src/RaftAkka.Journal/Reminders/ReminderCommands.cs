using System.Text;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Applies the commands that change and claim reminders. Times are log times, in ticks.</summary>
internal sealed class ReminderCommands(
    IStateWriter state, Counters counters, ReminderTable table, IdTable ids, EventCommands events,
    MessageCommands messages)
{
    // A claim stops after this many bytes, so that its reminders fit into one answer.
    private const int ClaimBytesMax = 256 * 1024;

    // How far past the current time a claim scans. Each acknowledgement leaves a deleted key one back-off
    // ahead, and the storage engine skips deleted keys slowly.
    private const long LookAhead = 50 * TimeSpan.TicksPerMillisecond;

    /// <summary>Applies all edits, or none.</summary>
    public JournalReply Change(ReadOnlySpan<byte> encoded, long now)
    {
        var edits = ReminderEdit.ReadAll(encoded);
        if (Refusal(edits) is { } refusal) return refusal;

        return new RemindersChanged(Found: edits.Count(edit => Apply(edit, writer: 0, now)));
    }

    /// <summary>Applies the write and its edits, or neither.</summary>
    public JournalReply Write(WriteWithReminders write, long now)
    {
        var edits = ReminderEdit.ReadAll(write.Edits.Span);

        // Do not reject a duplicate command for the queue's limit: its first write may have filled the queue.
        if (Refusal(edits) is { } refusal && !events.IsRepeated(write)) return refusal;

        // Log entries from before feature level 7 stored their events unconditionally, and must replay the
        // same way.
        var isLate = counters.HasCatalog
            && edits.Exists(edit => edit.Action == ReminderAction.Acknowledge && !IsPending(edit.Reminder));
        var written = events.Write(write, isLate ? new MessageNotPending() : null);
        if (written is not Done) return written;

        ApplyFor(write.Id.Span, edits, now);
        return written;
    }

    /// <summary>
    /// Applies edits that have passed <c>Refusal</c>. An erase of the id removes the reminders that they
    /// schedule.
    /// </summary>
    public void ApplyFor(ReadOnlySpan<byte> id, List<ReminderEdit> edits, long now) =>
        ApplyAll(edits, writer: ids.Find(id)?.Record.Number ?? 0, now);

    /// <summary>Applies edits that belong to no id. They must have passed the check for a refusal.</summary>
    public void ApplyWithoutWriter(List<ReminderEdit> edits, long now) => ApplyAll(edits, writer: 0, now);

    /// <summary>Whether a reminder still has this token and due time.</summary>
    public bool IsPending(StoredReminder reminder) =>
        ReminderTable.Find(state, reminder.Name()) is { } row && IsSame(row.Reminder, reminder)
        && !table.Erased.Covers(row)
        && (!ReminderTable.HasErasedWriter(state, row) || ReminderTable.Survives(state, row));

    public RemindersClaimed Claim(ClaimReminders claim, long leaderTime)
    {
        var time = QueueTime.Of(claim.NodeTime, leaderTime, claim.IgnoresLeaderClock);
        var (now, countMax) = (time.Now, Math.Min(claim.CountMax, JournalLimits.ReminderEditsMax));
        var queue = table.Open(Encoding.UTF8.GetString(claim.Queue.Span));
        var positions = new List<QueuePosition>();
        if (table.Pauses.Covers(queue.Name))
            return new RemindersClaimed(ReminderQueue.Empty.Time, leaderTime, positions);

        // Skip the scan if nothing is due: all instances wake for the same message, and only the first gets
        // it.
        if (counters.MayHaveDecisions && queue.First.Time > now)
            return new RemindersClaimed(queue.First.Time, leaderTime, positions);

        var bytes = Invite(queue, time, claim.MinBackoff, (countMax + 1) / 2, positions);
        var end = positions is [] ? EndOfScan(queue, now) : (now + LookAhead, 0);
        using var due = state.Scan(
            ReminderTable.DueKey(queue.Name, queue.First), ReminderTable.DueKey(queue.Name, end));
        queue.First = end;
        for (var count = positions.Count; due.MoveNext(); count++)
        {
            var place = (Time: Keys.Position(due.Key[..^8]), Serial: Keys.Position(due.Key));
            if (place.Time > now || count >= countMax || bytes >= ClaimBytesMax)
            {
                if (place.CompareTo(queue.First) < 0) queue.First = place;
                break;
            }

            var old = ReminderTable.Find(state, due.Value)!;
            bytes += due.Value.Length + old.Reminder.Message.Length;
            if (table.TryDeleteErased(old)) continue;
            if (old.Reminder.Status is not null && messages.TryWithhold(old, time)) continue;

            var attempts = Math.Min(old.Reminder.Attempts, int.MaxValue - 1);
            var isInvited = old.Reminder.Status?.Step == LaneStep.Invited;
            var doublings = isInvited ? 0 : Math.Min(attempts, 62);
            var backoff = Int128.Min((Int128)claim.MinBackoff << doublings, claim.MaxBackoff);
            if (counters.HasCatalog && !claim.IgnoresLeaderClock && backoff > claim.MinBackoff)
                backoff = Int128.Max(backoff - JitterOf(backoff, old.Serial), claim.MinBackoff);
            var next = (long)Int128.Min(now + backoff, StoredReminder.TicksMax);
            var claimed = old.Reminder with
            {
                Attempts = attempts + 1,
                Claimed = now,
                Next = next,
                Status = isInvited ? old.Reminder.Status : old.Reminder.Status?.Released(),
            };
            table.Put(old, claimed, old.Writer);
            positions.Add(new QueuePosition(next, queue.LastSerial));
        }

        queue.CallClaimForLanes();
        return new RemindersClaimed(queue.First.Time, leaderTime, positions);
    }

    /// <summary>Why the edits cannot be applied together. Replacing a reminder is always possible.</summary>
    public JournalRefusal? Refusal(List<ReminderEdit> edits)
    {
        foreach (var some in edits.Where(edit => edit.Schedules).GroupBy(edit => edit.Reminder.Queue))
        {
            var count = ReminderTable.FindQueue(state, some.Key)?.Count;
            if (count is null && !some.Any(edit => edit.AddsQueue))
                return new UnknownRecipient(some.Key);

            var free = Math.Max(0, some.Min(edit => edit.Limit) - (count ?? 0));
            if (some.Count() > free && Added(edits.Where(edit => edit.Reminder.Queue == some.Key)) > free)
                return new TooManyReminders(some.Key, count ?? 0);
        }

        return null;
    }

    // Up to a third of the back-off, which a claim subtracts so that reminders that failed together are not
    // retried together. The golden ratio spreads consecutive serials evenly.
    private static Int128 JitterOf(Int128 backoff, long serial) =>
        (backoff / 3 * unchecked((uint)serial * 0x9E3779B9)) >> 32;

    // Serves the lanes round-robin, and leaves half of the claim to other reminders. Returns the bytes used.
    private int Invite(
        ReminderQueue queue, QueueTime time, long timeout, long countMax, List<QueuePosition> positions)
    {
        using var waiting = new WaitingMessages(state, queue.Name);
        var bytes = 0;
        for (var before = -1; before < positions.Count;)
        {
            before = positions.Count;
            foreach (var lane in queue.Lanes)
            {
                if (positions.Count >= countMax || bytes >= ClaimBytesMax / 2) return bytes;
                if (messages.Invite(lane, waiting, time, timeout) is not { } invited) continue;

                positions.Add(new QueuePosition(invited.Next, queue.LastSerial));
                bytes += invited.Name().Length + invited.Message.Length;
            }
        }

        return bytes;
    }

    // From feature level 5 on, a claim that finds due reminders scans only a little further for the next one.
    // In a busy queue, another claim follows anyway. In a quiet queue, that next claim finds none, and scans
    // to the end.
    private (long Time, long Serial) EndOfScan(ReminderQueue queue, long now)
    {
        if (!counters.MayHaveDecisions) return ReminderQueue.Empty;

        using var due = state.Scan(
            ReminderTable.DueKey(queue.Name, queue.First), ReminderTable.DueKey(queue.Name, (now + 1, 0)));
        return due.MoveNext() ? (now + LookAhead, 0) : ReminderQueue.Empty;
    }

    // The number of reminders that edits add, less those that they remove.
    private int Added(IEnumerable<ReminderEdit> edits) =>
        edits.GroupBy(edit => (edit.Reminder.Recipient, edit.Reminder.Key)).Sum(ofOne =>
        {
            var old = ReminderTable.Find(state, ofOne.First().Reminder.Name())?.Reminder;
            if (ofOne.Any(edit => edit.Schedules)) return old is null ? 1 : 0;

            var ends = old is not null && ofOne.Any(edit =>
                edit.Action == ReminderAction.Cancel || (old.Interval == 0 && IsSame(old, edit.Reminder)));
            return ends ? -1 : 0;
        });

    private static bool IsSame(StoredReminder one, StoredReminder other) =>
        (one.Token, one.Due) == (other.Token, other.Due);

    private void ApplyAll(List<ReminderEdit> edits, long writer, long now)
    {
        var isOldest = messages.FindOldest(edits);
        for (var at = 0; at < edits.Count; at++)
        {
            var edit = edits[at];
            if (isOldest[at]) messages.AddInLane(Scheduled(edit, now), writer, edit.Pace!, now);
            else Apply(edit, writer, now);
        }
    }

    // Returns whether the edit has found a reminder with its name.
    private bool Apply(ReminderEdit edit, long writer, long now)
    {
        var (wanted, old) = (edit.Reminder, ReminderTable.Find(state, edit.Reminder.Name()));

        // A reminder vanishes with the first step of its id's erase, and only its keys remain.
        if (old is not null && table.TryDeleteErased(old)) old = null;
        if (counters.HasStrictRules && old is not null && ReminderTable.HasErasedWriter(state, old))
            old = table.DeleteOrDetach(old);

        if (edit.Schedules) Schedule(edit, old, writer, now);
        else if (edit.Action == ReminderAction.Import)
            table.Put(old, wanted, wanted.Writer is { } id ? NumberOf(id) : 0);
        else if (old is not null && edit.Action == ReminderAction.Cancel) table.Delete(old);
        else if (old is not null && IsSame(old.Reminder, wanted)) Acknowledge(old);
        return old is not null;
    }

    private void Schedule(ReminderEdit edit, ReminderRow? old, long writer, long now)
    {
        if (old is not null && edit.KeepsExisting) return;

        // A replacement without a write still belongs to the id that has scheduled the first one.
        if (writer == 0 && counters.HasStrictRules) writer = old?.Writer ?? 0;

        var reminder = Scheduled(edit, now);
        if (old is null && edit.Pace is { } pace && messages.FindOldestOf(reminder) is null)
            messages.AddInLane(reminder, writer, pace, now);
        else
            table.Put(old, reminder, writer);
    }

    // A delay must have passed on both the sender's and the leader's clock, because either may be behind.
    private static StoredReminder Scheduled(ReminderEdit edit, long now) => DueAt(
        edit.Reminder, edit.Delay == 0 ? edit.Reminder.Due : Math.Max(edit.Reminder.Due, now + edit.Delay));

    // The next due time comes after the last claim, so occurrences missed in an outage are skipped. The
    // identity counts them too. Otherwise an occurrence after a restore would get the identity of a lost one.
    private void Acknowledge(ReminderRow old)
    {
        var (due, interval) = (old.Reminder.Due, old.Reminder.Interval);
        if (interval == 0)
        {
            table.Delete(old);
            return;
        }

        var skipped = Math.Max(0, old.Reminder.Claimed - due) / interval;
        var next = old.Reminder with { Identity = old.Reminder.Identity + (UInt128)(skipped + 1) };
        table.Put(old, DueAt(next, due + (skipped * interval) + interval), old.Writer);
    }

    private static StoredReminder DueAt(StoredReminder reminder, long time)
    {
        var due = Math.Min(time, StoredReminder.TicksMax);
        return reminder with { Due = due, Next = due, Attempts = 0, Claimed = 0, Status = null };
    }

    private long NumberOf(string id) => ids.FindOrAdd(Encoding.UTF8.GetBytes(id)).Record.Number;
}
