using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// A change to a reminder. It is stored by <see cref="RaftReminders.ApplyAsync"/>, or by a persistent actor
/// with its events (see <see cref="PersistWithReminders"/>). Its times, sizes and message are validated then.
/// </summary>
public sealed class ReminderChange
{
    private ReminderChange(ReminderAction action, Recipient recipient, string key)
    {
        ArgumentNullException.ThrowIfNull(recipient);
        ArgumentNullException.ThrowIfNull(key);
        (Action, Target) = (action, new StoredReminder(recipient.ToString(), key));
    }

    private ReminderChange(Recipient recipient, string key, object message)
        : this(ReminderAction.Schedule, recipient, key) =>
        Message = message ?? throw new ArgumentNullException(nameof(message));

    internal ReminderAction Action { get; private init; }

    internal StoredReminder Target { get; private init; }

    /// <summary>The <c>Now</c> of the aggregate's handler that has made it; null for other senders.</summary>
    internal DateTimeOffset? HandlerTime { get; set; }

    /// <summary>Who gets the reminder.</summary>
    public Recipient Recipient => Recipient.Parse(Target.Recipient);

    /// <summary>The reminder's name among those of its recipient.</summary>
    public string Key => Target.Key;

    /// <summary>The message; null if this cancels or acknowledges.</summary>
    public object? Message { get; }

    /// <summary>When it is due, if it was scheduled with a time.</summary>
    public DateTimeOffset? Due { get; private init; }

    /// <summary>Its delay, if it was scheduled with one; otherwise zero.</summary>
    public TimeSpan Delay { get; private init; }

    /// <summary>The time between its repetitions; null if it comes once.</summary>
    public TimeSpan? Interval { get; private init; }

    /// <summary>Schedules a reminder, and replaces the recipient's reminder with the same key.</summary>
    /// <param name="recipient">Who gets it.</param>
    /// <param name="key">Its name among the reminders of that recipient.</param>
    /// <param name="message">Serialized as the journal's events are, to at most 64 KiB.</param>
    /// <param name="delay">From 0 to 100 years, counted from when it is stored.</param>
    /// <param name="interval">From 1 ms to 100 years between repetitions; null if it comes once.</param>
    public static ReminderChange Schedule(
        Recipient recipient, string key, object message, TimeSpan delay, TimeSpan? interval = null) =>
        new(recipient, key, message) { Delay = delay, Interval = interval };

    /// <summary>Schedules a reminder, and replaces the recipient's reminder with the same key.</summary>
    /// <param name="recipient">Who gets it.</param>
    /// <param name="key">Its name among the reminders of that recipient.</param>
    /// <param name="message">Serialized as the journal's events are, to at most 64 KiB.</param>
    /// <param name="due">From 1970 to 100 years ahead. If it is past, the reminder comes at once.</param>
    /// <param name="interval">From 1 ms to 100 years between repetitions; null if it comes once.</param>
    public static ReminderChange Schedule(
        Recipient recipient, string key, object message, DateTimeOffset due, TimeSpan? interval = null) =>
        new(recipient, key, message) { Due = due, Interval = interval };

    /// <summary>
    /// Schedules a reminder, unless the recipient has one with that key. An existing reminder is left
    /// unchanged.
    /// </summary>
    /// <inheritdoc cref="Schedule(Recipient, string, object, TimeSpan, TimeSpan?)" path="/param"/>
    public static ReminderChange ScheduleUnlessExists(
        Recipient recipient, string key, object message, TimeSpan delay, TimeSpan? interval = null) =>
        new(recipient, key, message)
        {
            Action = ReminderAction.ScheduleUnlessExists,
            Delay = delay,
            Interval = interval,
        };

    /// <summary>
    /// Schedules a reminder, unless the recipient has one with that key. An existing reminder is left
    /// unchanged.
    /// </summary>
    /// <inheritdoc cref="Schedule(Recipient, string, object, DateTimeOffset, TimeSpan?)" path="/param"/>
    public static ReminderChange ScheduleUnlessExists(
        Recipient recipient, string key, object message, DateTimeOffset due, TimeSpan? interval = null) =>
        new(recipient, key, message)
        {
            Action = ReminderAction.ScheduleUnlessExists,
            Due = due,
            Interval = interval,
        };

    /// <summary>Removes a reminder, if there is one. A delivery that is under way still arrives.</summary>
    public static ReminderChange Cancel(Recipient recipient, string key) =>
        new(ReminderAction.Cancel, recipient, key);

    /// <summary>
    /// Does what <see cref="Reminder.Acknowledge"/> does, together with other changes or events. A write of
    /// events is rejected if the reminder is already acknowledged, canceled or replaced.
    /// </summary>
    public static ReminderChange Acknowledge(Reminder reminder)
    {
        ArgumentNullException.ThrowIfNull(reminder);
        var stored = reminder.Stored;
        return new(ReminderAction.Acknowledge, reminder.Recipient, stored.Key)
        {
            Target = new(stored.Recipient, stored.Key) { Token = stored.Token, Due = stored.Due },
        };
    }
}
