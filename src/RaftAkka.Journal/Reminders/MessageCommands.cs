using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Performs all changes of a <see cref="MessageStatus"/>, including those during a claim.</summary>
/// <param name="state">The state.</param>
/// <param name="table">Its reminders.</param>
/// <param name="onErasedRecipient">
/// Marks a purge as due, because a message to an erased id contains that id.
/// </param>
internal sealed class MessageCommands(IStateWriter state, ReminderTable table, Action onErasedRecipient)
{
    /// <summary>The error of a message that is parked for a suspected crash. It is part of the
    /// state.</summary>
    public const string CrashError =
        "Its process has ended during its handler, also when it ran alone. Look for a stack overflow, a "
        + "lack of memory or an exit in that process's output.";

    /// <summary>The error of a message to an erased aggregate. It is part of the state, too.</summary>
    public const string ErasedError =
        "Its recipient is erased. Drop it, or retry it to deliver it to the empty aggregate, which may then "
        + "store data under that id again. To decide in code, override MessagesAfterErase in its class.";

    private static readonly long Never = StoredReminder.TicksMax;

    public RemindersChanged Change(ChangeMessages change, long leaderTime)
    {
        var time = QueueTime.Of(change.NodeTime, leaderTime, change.IgnoresLeaderClock);
        return new(Found: MessageEdit.ReadAll(change.Edits.Span).Count(edit => TryApply(edit, time)));
    }

    /// <summary>
    /// The oldest pending message of the same sender and recipient. For a reminder, that is the reminder
    /// itself.
    /// </summary>
    public ReminderRow? FindOldestOf(StoredReminder message)
    {
        if (!MessageKeys.IsMessage(message.Key)) return ReminderTable.Find(state, message.Name());

        var prefix = ReminderTable.KeyOf(message.SenderPrefix());
        using var rows = state.Scan(prefix, Keys.EndOf(prefix));
        return rows.MoveNext() ? ReminderTable.Decode(rows.Key[1..], rows.Value) : null;
    }

    /// <summary>
    /// Returns true for each edit whose paced message will surely be its sender's oldest. Call it before the
    /// first edit is applied, because a scan between edits makes the storage engine flush its batched puts.
    /// </summary>
    public bool[] FindOldest(List<ReminderEdit> edits)
    {
        var isOldest = new bool[edits.Count];
        if (!edits.Exists(edit => edit.Pace is not null)) return isOldest;

        // Only an earlier edit for the same recipient could change the answer.
        var recipients = new HashSet<string>(edits.Count, StringComparer.Ordinal);
        var paced = new List<int>(edits.Count);
        for (var at = 0; at < edits.Count; at++)
            if (recipients.Add(edits[at].Reminder.Recipient) && edits[at].Pace is not null) paced.Add(at);

        var isUnused = PrefixSearch.FindUnused(
            state, paced.Select(at => ReminderTable.KeyOf(edits[at].Reminder.SenderPrefix())));
        for (var at = 0; at < paced.Count; at++) isOldest[paced[at]] = isUnused[at];
        return isOldest;
    }

    /// <summary>Stores a new message in its lane. No earlier message of its sender may be pending.</summary>
    public void AddInLane(StoredReminder message, long writer, Pace pace, long leaderTime)
    {
        var lane = OpenLane(message, pace, new QueueTime(OfNode: message.Due, leaderTime)).Pace.Name;
        var waiting = Waiting(message, MessageStatus.None, lane);
        table.Put(old: null, message with { Status = waiting, Next = Never }, writer);
    }

    /// <summary>Takes the next message from a lane for a claim, if its pace allows that.</summary>
    /// <param name="lane">A lane of an open queue.</param>
    /// <param name="waiting">The waiting messages of that queue.</param>
    /// <param name="time">The time of the claim.</param>
    /// <param name="timeout">The lifetime of the invitation, in ticks.</param>
    /// <returns>The message as it is now; null if none is invited.</returns>
    public StoredReminder? Invite(Lane lane, WaitingMessages waiting, QueueTime time, long timeout)
    {
        if (!lane.TryInvite(time)) return null;

        var row = waiting.Next(lane);
        if (table.TryDeleteErased(row)) return null;

        var (claims, status) = (Math.Min(row.Reminder.Attempts, int.MaxValue - 1), row.Reminder.Status!);
        var invited = row.Reminder with
        {
            Attempts = claims + 1,
            Claimed = time.Now,
            Next = time.After(Math.Min(timeout, Never)),
            Status = status with { Step = LaneStep.Invited, SettledClaims = claims },
        };
        lane.FirstTurn = status.Turn;
        table.Put(row, invited, row.Writer);
        return invited;
    }

    /// <summary>Call it when a claim reaches a due reminder that has a status.</summary>
    /// <returns>
    /// False if the claim may take the reminder. Otherwise the reminder has been postponed, parked or put
    /// back in its lane.
    /// </returns>
    public bool TryWithhold(ReminderRow row, QueueTime time)
    {
        var (message, status) = (row.Reminder, row.Reminder.Status!);

        // The hold has not ended yet: an instance whose clock is behind has set the next attempt. If more
        // remains than the whole delay, a leader's clock was ahead, so the hold is ignored.
        if (status.HeldUntil - time.OfLeader is > 0 and var rest && rest <= message.Next - message.Claimed)
            Hold(row, status, time, rest);
        else if (status.OpenRuns == MessageStatus.RunAlone)
            Put(row, Parked(status) with { Error = CrashError, ErrorTime = time.OfLeader }, Never);
        else if (status.Step == LaneStep.Invited && HasLostTurn(message))
            Enqueue(row, status.Released(), status.Lane);   // Its recipient is away, so the others go first.
        else
            return false;
        return true;
    }

    // A message that may have crashed its process runs alone after its retry, so that one more crash parks it
    // again.
    private static MessageStatus Parked(MessageStatus status) => status.Released() with
    {
        IsParked = true,
        OpenRuns = Math.Min(status.OpenRuns, MessageStatus.RepeatedRun),
    };

    // Claims repeat an invitation at equal intervals, so their count gives the time that it has waited.
    private bool HasLostTurn(StoredReminder invited) =>
        (Int128)invited.OpenClaims * (invited.Next - invited.Claimed)
            >= table.Open(invited.Queue).FindLane(invited.Status!.Lane)!.Pace.RecipientTimeout;

    private bool TryApply(MessageEdit edit, QueueTime time)
    {
        if (ReminderTable.Find(state, edit.Message.Name()) is not { } row
            || (row.Reminder.Token, row.Reminder.Due) != (edit.Message.Token, edit.Message.Due)
            || table.TryDeleteErased(row))
            return false;

        var status = row.Reminder.Status ?? MessageStatus.None;
        switch (edit.Action)
        {
            case MessageAction.Enqueue:
                return TryEnqueue(row, status, edit.Pace, time);
            case MessageAction.Begin:
                return TryBegin(row, status, edit, time);
            case MessageAction.Retry:
                var cleared = status with { Failures = 0, Error = "", ErrorTime = 0, IsParked = false };
                RunSoon(row, status.IsParked ? cleared with { Run = 0 } : cleared);
                return true;
            case MessageAction.Park:
                Put(row, Parked(status) with { Run = 0 }, Never);
                return true;
            case MessageAction.ParkAfterErase when edit.Count > status.ParkedAtErase:
                // The guard ignores a second instance's report, which may arrive after the operator's retry.
                var ended = status with { OpenRuns = 0, Run = 0, ParkedAtErase = edit.Count };
                Put(row, Parked(ended) with { Error = ErasedError, ErrorTime = time.OfLeader }, Never);
                onErasedRecipient();
                return true;
            case MessageAction.Drop:
                if (edit.Count > 0) onErasedRecipient();
                table.Delete(row);
                if (FindOldestOf(row.Reminder) is { } next
                    && string.CompareOrdinal(next.Reminder.Key, row.Reminder.Key) > 0)
                    RunSoon(next, next.Reminder.Status ?? MessageStatus.None);
                return true;
            default:
                EndRun(row, status, edit, time);
                return true;
        }
    }

    // Only a sender's oldest message is enqueued. A later one cannot run yet, and would waste a slot.
    private bool TryEnqueue(ReminderRow row, MessageStatus status, Pace? pace, QueueTime time)
    {
        if (pace is null || !status.MayBegin || status.Step != LaneStep.None
            || FindOldestOf(row.Reminder)?.Reminder.Key != row.Reminder.Key)
            return false;

        Enqueue(row, status, OpenLane(row.Reminder, pace, time).Pace.Name);
        return true;
    }

    private bool TryBegin(ReminderRow row, MessageStatus status, MessageEdit edit, QueueTime time)
    {
        // If the count has been reached, another instance has started a run since the sender read the
        // message.
        if (!status.MayBegin || status.OpenRuns >= edit.Count) return false;

        var begun = status.Released() with { OpenRuns = edit.Count, Run = edit.Run };
        if (edit.Pace is { } pace)
        {
            var isInvited = status.Step == LaneStep.Invited && status.Lane == pace.Name;
            if (!OpenLane(row.Reminder, pace, time).TryBegin(isInvited, time))
            {
                Enqueue(row, isInvited ? status : status.Released(), pace.Name);
                return false;
            }

            begun = begun with { Step = LaneStep.Running, Lane = pace.Name };
        }

        if (edit.Delay > 0 || edit.Pace is not null) Hold(row, begun, time, Math.Max(edit.Delay, 1));
        else Put(row, begun, row.Reminder.Next);
        return true;
    }

    private void EndRun(ReminderRow row, MessageStatus status, MessageEdit edit, QueueTime time)
    {
        // The process has survived the run, so undo any parking for a suspected crash.
        var isLatest = status.Run == edit.Run;
        if (isLatest && edit.Run != 0 && status.IsParked)
            status = status with { IsParked = false, Error = "", ErrorTime = 0 };
        if (edit.Action == MessageAction.Fail)
            status = status with
            {
                Failures = (int)Math.Min((long)status.Failures + edit.Count, int.MaxValue - 1),
                Error = edit.Error,
                ErrorTime = time.OfLeader,
            };
        if (isLatest) status = status with { OpenRuns = 0, Run = 0, SettledClaims = row.Reminder.Attempts };

        // An operator, a lane or another instance may have taken the message over.
        if (!isLatest || status.IsParked || status.Step == LaneStep.Waiting)
            Put(row, status, row.Reminder.Next);
        else if (edit.Action == MessageAction.Defer)
            Hold(row, status.Released(), time, edit.Delay);
        else
            Put(row, status.Released(), time.After(edit.Delay));
    }

    // Makes the message claimable at its due time. That time has passed on every clock that could claim it
    // before, and it keeps a reminder from firing early.
    private void RunSoon(ReminderRow row, MessageStatus status)
    {
        if (status.IsParked || status.Step != LaneStep.None || (status.HeldUntil > 0 && status.OpenRuns > 0))
            Put(row, status, row.Reminder.Next);
        else
            Put(row, status.Released() with { SettledClaims = row.Reminder.Attempts }, row.Reminder.Due);
    }

    private void Enqueue(ReminderRow row, MessageStatus status, string lane) =>
        Put(row, Waiting(row.Reminder, status, lane), Never);

    // A message that already has a position in the lane keeps it.
    private MessageStatus Waiting(StoredReminder message, MessageStatus status, string lane)
    {
        var turn = status.Turn > 0 ? status.Turn : table.Open(message.Queue).LastSerial + 1;
        return status with { Step = LaneStep.Waiting, Lane = lane, Turn = turn };
    }

    private void Hold(ReminderRow row, MessageStatus status, QueueTime time, long delay)
    {
        var held = status with { HeldUntil = Math.Min(time.OfLeader + delay, Never) };
        table.Put(
            row, row.Reminder with { Status = held, Claimed = time.Now, Next = time.After(delay) },
            row.Writer);
    }

    private void Put(ReminderRow row, MessageStatus status, long next) => table.Put(
        row, row.Reminder with { Status = status == MessageStatus.None ? null : status, Next = next },
        row.Writer);

    // Overwrites the lane's pace, so the release that sent the latest request determines it.
    private Lane OpenLane(StoredReminder message, Pace pace, QueueTime time)
    {
        var queue = table.Open(message.Queue);
        queue.Lanes.RemoveAll(other => other.Pace.Name != pace.Name && other.IsIdle(time));
        if (queue.FindLane(pace.Name) is not { } lane) queue.Lanes.Add(lane = Lane.Open(pace, time));
        lane.SetPace(pace, time);
        return lane;
    }
}
