using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// A reminder's recipient is unknown or has too many reminders, or its region's extractor cannot route them.
/// Or a write acknowledges a reminder that is no longer pending. The journal has stored nothing of the call,
/// and none of the events that came with it.
/// </summary>
public sealed class ReminderRefusedException(string message) : Exception(message)
{
    internal static Exception Of(JournalRefusal refusal) => refusal switch
    {
        TooManyReminders full => new ReminderRefusedException(
            $"Too many reminders and messages: {Describe(full.Queue)} has {full.Count}, and these would "
            + "exceed max-pending. Nothing was stored. Let some arrive, cancel reminders, or raise "
            + "akka.raft-reminders.max-pending."),
        UnknownRecipient unknown => new ReminderRefusedException(
            $"Unknown recipient: no node with reminders has had {Describe(unknown.Queue)} yet. Nothing was "
            + "stored. Check the name, and first start its shard region, or give the actor that name with "
            + "Register."),
        MessageNotPending => new ReminderRefusedException(
            "The write acknowledges a reminder that is already acknowledged, canceled or replaced. Nothing "
            + "was stored. If the event must be stored anyway, persist it without the acknowledgement."),
        ImportUnfinished => new InvalidOperationException(
            "An import into the journal is unfinished, so no reminder was changed. Run it to its end."),
        _ => new InvalidOperationException($"The journal has changed no reminder: {refusal}."),
    };

    private static string Describe(string queue) =>
        queue is [.. var type, '/']
            ? $"the shard type \"{MessageText.Line(type)}\""
            : $"the actor \"{MessageText.Line(queue)}\"";
}
