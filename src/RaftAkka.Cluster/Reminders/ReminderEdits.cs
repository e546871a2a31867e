using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Validates and encodes the changes of one call or one write.</summary>
internal sealed class ReminderEdits(
    ReminderStore store, LocalRecipients recipients, ReminderSettings settings)
{
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_525);

    private readonly Dictionary<string, EntityRoute?> _routes = new(StringComparer.Ordinal);

    /// <summary>The reminder that a change is about.</summary>
    /// <exception cref="ArgumentException">A name is invalid.</exception>
    public static StoredReminder TargetOf(ReminderChange change)
    {
        Packer.Name(change.Target.Recipient, "recipient", JournalLimits.ReminderNameBytesMax);
        Packer.Name(change.Target.Key, "reminder's key", JournalLimits.ReminderNameBytesMax);
        return change.Target;
    }

    /// <summary>Validates everything in a change except its message.</summary>
    /// <exception cref="ArgumentException">A name or a time is invalid.</exception>
    public static void RequireValid(ReminderChange change, DateTimeOffset now)
    {
        TargetOf(change);
        RequireTimes(change, now);
    }

    /// <summary>Serializes each message before it takes the next change, and stops at the limits.</summary>
    public byte[] Encode(IEnumerable<ReminderChange> changes)
    {
        var edits = new List<ReminderEdit>();
        var messageBytes = 0;
        foreach (var change in changes)
        {
            ArgumentNullException.ThrowIfNull(change, nameof(changes));
            if (edits.Count == JournalLimits.ReminderEditsMax) throw TooMany(edits.Count + 1);

            var target = TargetOf(change);
            var edit = change.Message is { } message
                ? ScheduleOf(change, store.WriteMessage(target, message))
                : new ReminderEdit(change.Action, target);
            edits.Add(edit);
            messageBytes += edit.Reminder.Message.Length;
            if (messageBytes > JournalLimits.WriteBytesMax) throw TooMany(edits.Count);
        }

        var bytes = ReminderEdit.Encode(edits);
        return bytes.Length <= JournalLimits.WriteBytesMax ? bytes : throw TooMany(edits.Count);
    }

    private static ArgumentException TooMany(int count) => new(
        $"Too many reminders or messages: the first {count} exceed the limit of one call, which is "
        + $"{JournalLimits.ReminderEditsMax} with 2 MiB. Nothing was stored. Split them.");

    private static void RequireTimes(ReminderChange change, DateTimeOffset now)
    {
        Require(change.Due, DateTimeOffset.UnixEpoch, now + Century, "due", "1970 to 100 years ahead");
        Require(change.Delay, TimeSpan.Zero, Century, "delay", "0 to 100 years");
        Require(change.Interval, TimeSpan.FromMilliseconds(1), Century, "interval", "1 ms to 100 years");

        void Require<T>(T? value, T min, T max, string name, string range)
            where T : struct, IComparable<T>
        {
            if (value is { } given && (given.CompareTo(min) < 0 || given.CompareTo(max) > 0))
                throw new ArgumentOutOfRangeException(
                    name, given,
                    $"A time of {ReminderText.Of(change.Target)} is out of range: expected {range}. Nothing "
                    + "was stored.");
        }
    }

    private ReminderEdit ScheduleOf(ReminderChange change, byte[] message)
    {
        var target = change.Target;
        RequireTimes(change, store.Now);
        var due = DueTime.Of(change, store);
        var reminder = target with
        {
            Token = Random.Shared.NextInt64(),
            Due = due.Ticks,
            Interval = change.Interval?.Ticks ?? 0,
            Message = message,
        };
        CheckRoute(reminder);

        var known = change.Action == ReminderAction.Schedule
            ? ReminderAction.ScheduleKnown
            : ReminderAction.ScheduleKnownUnlessExists;
        return new ReminderEdit(
            recipients.Has(target.Queue) ? known : change.Action, reminder, due.Delay, settings.MaxPending);
    }

    // Skips the check on a node with neither the region nor a proxy. The region's nodes always check the
    // route on delivery.
    private void CheckRoute(StoredReminder reminder)
    {
        if (reminder.Queue is not [.. var type, '/']) return;

        if (!_routes.TryGetValue(type, out var route)) _routes[type] = route = recipients.FindRoute(type);
        route?.Wrap(new Reminder(reminder, store), "Nothing was stored.");
    }
}
