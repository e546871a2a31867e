using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Persistence.Reminders;

/// <summary>What a <see cref="ReminderEdit"/> does. The numbers are part of the format.</summary>
internal enum ReminderAction
{
    /// <summary>Stores or replaces the reminder, if the journal knows its queue.</summary>
    Schedule = 0,

    /// <summary>As <see cref="Schedule"/>, but adds the queue. Sent by a node that hosts the
    /// recipient.</summary>
    ScheduleKnown = 1,

    Cancel = 2,

    /// <summary>Ends or repeats the reminder, if it still has that token and due time.</summary>
    Acknowledge = 3,

    /// <summary>Stores the reminder as it is. Only an import has this action.</summary>
    Import = 4,

    /// <summary>As <see cref="Schedule"/>, but it leaves a reminder with that name alone.</summary>
    ScheduleUnlessExists = 5,

    /// <summary>As <see cref="ScheduleKnown"/>, but it leaves a reminder with that name alone.</summary>
    ScheduleKnownUnlessExists = 6,

    /// <summary>As <see cref="ScheduleKnown"/>, for a paced message of a decision or a projection.</summary>
    ScheduleInLane = 7,
}

/// <summary>One change of a reminder. A command applies all of its edits in their order, or none.</summary>
/// <param name="Action">What it does.</param>
/// <param name="Reminder">The reminder, with the members that the action needs.</param>
/// <param name="Delay">The minimum ticks from the command's time to the due time; 0 for none.</param>
/// <param name="Limit">The number of reminders that the queue may have afterwards.</param>
internal sealed record ReminderEdit(
    ReminderAction Action, StoredReminder Reminder, long Delay = 0, long Limit = long.MaxValue)
{
    /// <summary>The lane's limits for a <see cref="ReminderAction.ScheduleInLane"/>; otherwise
    /// null.</summary>
    public Pace? Pace { get; init; }

    public bool Schedules => Action is ReminderAction.Schedule || AddsQueue || KeepsExisting;

    public bool KeepsExisting =>
        Action is ReminderAction.ScheduleUnlessExists or ReminderAction.ScheduleKnownUnlessExists;

    /// <summary>Whether the edit may add the queue, because its sender hosts the recipient.</summary>
    public bool AddsQueue => Action
        is ReminderAction.ScheduleKnown or ReminderAction.ScheduleKnownUnlessExists
        or ReminderAction.ScheduleInLane;

    /// <summary>Returns an edit that puts the message straight into its lane, if it has a limit.</summary>
    public ReminderEdit InLane(Pace? pace) => pace is not null && AddsQueue
        ? this with { Action = ReminderAction.ScheduleInLane, Pace = pace }
        : this;

    /// <exception cref="ArgumentException">The message is too large with the headers.</exception>
    public ReminderEdit WithHeaders(ReadOnlySpan<byte> headers)
    {
        var message = MessageHeaders.Join(headers, Reminder.Message);
        if (message.Length > JournalLimits.ReminderBytesMax)
            throw new ArgumentException(
                $"A message or reminder has {message.Length} bytes with its headers; the limit is "
                + $"{JournalLimits.ReminderBytesMax}. Make it smaller, or cut them with WithHeaders.");

        return this with { Reminder = Reminder with { Message = message } };
    }

    public static byte[] Encode(IEnumerable<ReminderEdit> edits)
    {
        using var fields = new Packer();
        foreach (var edit in edits)
        {
            var (action, reminder, delay, limit) = edit;
            var keepsAll = !reminder.NeedsLevelOfCatalog || action == ReminderAction.Import;
            (keepsAll ? reminder : reminder with { Status = null, Identity = null })
                .WriteTo(fields.Number((long)action).Number(delay).Number(limit));
            edit.Pace?.WriteTo(fields);
        }

        return fields.ToArray();
    }

    /// <exception cref="InvalidDataException">The edits are invalid.</exception>
    public static List<ReminderEdit> ReadAll(ReadOnlySpan<byte> edits)
    {
        var all = new List<ReminderEdit>();
        for (var fields = new Unpacker(edits); fields.HasMore;)
        {
            var action = (ReminderAction)fields.Number((long)ReminderAction.ScheduleInLane);
            if (all.Count == JournalLimits.ReminderEditsMax)
                throw new InvalidDataException($"a command changes at most {all.Count} reminders");

            var (delay, limit) = (fields.Number(StoredReminder.TicksMax), fields.Number());
            var reminder = StoredReminder.Read(ref fields, mayHaveStatus: action == ReminderAction.Import);
            if (reminder.Status?.IsImportable(reminder.Next) == false)
                throw new InvalidDataException("an imported message has an invalid status");

            var pace = action == ReminderAction.ScheduleInLane ? Pace.Read(ref fields) : null;
            all.Add(new ReminderEdit(action, reminder, delay, limit) { Pace = pace });
            if (action is ReminderAction.Cancel or ReminderAction.Acknowledge) continue;

            // Validate the serializer's id and the manifest now, because lists and exports will read them.
            var message = new Unpacker(all[^1].Reminder.Message);
            message.SignedNumber();
            message.Bytes();
        }

        return all;
    }
}
