using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>Names reminders in errors and logs. Keys and ids come from users, so they are escaped.</summary>
internal static class ReminderText
{
    public static string Of(StoredReminder reminder) => MessageKeys.IsMessage(reminder.Key)
        ? $"the message \"{MessageText.Line(reminder.Key)}\" to {MessageText.Line(reminder.Recipient)}"
        : $"the reminder \"{MessageText.Line(reminder.Key)}\" of {MessageText.Line(reminder.Recipient)}";
}
