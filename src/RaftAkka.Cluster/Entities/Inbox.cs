using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;
using RaftAkka.UserCode;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Chooses the reminder that an entity handles when one arrives. A delivery can be repeated, late or out of
/// order, so the journal decides: an entity acknowledges each reminder before it handles anything else, and
/// therefore exactly those that are still pending have not been handled.
/// </summary>
internal sealed class Inbox(ActorSystem system, ILoggingAdapter log)
{
    public static string KeyOfMessage(string sender, long sequenceNr, long count) =>
        MessageKeys.OfEntity(sender, sequenceNr, count);

    /// <inheritdoc cref="MessageKeys.PrefixOf"/>
    public static string PrefixOf(Reminder reminder) => MessageKeys.PrefixOf(reminder.Key);

    public void WarnOfMissingHandler(Reminder reminder) => log.Warning(
        LogId.ReminderUnhandled,
        "The entity has no handler for the {0} in {1}, which stays pending. Add one with Reminded.",
        reminder.Message.GetType().Display(), ReminderText.Of(reminder.Stored));

    // Akka logs the exception with its stack, but without the reminder.
    public void WarnOfFailure(Reminder reminder, Exception cause) => log.Warning(
        LogId.ReminderHandlerFailed, "The entity's handler has thrown {0} for the {1} in {2}: {3}",
        cause.GetType().Name, reminder.Message.GetType().Display(), ReminderText.Of(reminder.Stored),
        MessageText.Line(UserFailure.Printable(cause).Message));

    /// <returns>
    /// The reminder itself, or an earlier message of its sender. Null if it has ended, or that is unknown.
    /// </returns>
    public async Task<Reminder?> FindNextAsync(Reminder arrived)
    {
        var prefix = PrefixOf(arrived);
        try
        {
            var first = await RaftReminders.Get(system).FindFirstAsync(arrived.Recipient, prefix, default)
                .ConfigureAwait(false);
            if (first is null || first.Id == arrived.Id) return first;

            return IsMessage(arrived) && string.CompareOrdinal(first.Key, arrived.Key) < 0 ? first : null;
        }
        catch (RaftClientException e)
        {
            WarnOfRepetition(arrived, e);
            return null;
        }
    }

    public async Task<bool> TryAcknowledgeAsync(Reminder reminder)
    {
        try
        {
            await RaftReminders.Get(system).ApplyAsync([ReminderChange.Acknowledge(reminder)])
                .ConfigureAwait(false);
            return true;
        }
        catch (RaftClientException e)
        {
            WarnOfRepetition(reminder, e);
            return false;
        }
    }

    private static bool IsMessage(Reminder reminder) => MessageKeys.IsMessage(reminder.Key);

    private void WarnOfRepetition(Reminder reminder, RaftClientException cause) => log.Warning(
        LogId.ReminderMayRepeat,
        "The entity has not finished {0}, which may come again: {1}", ReminderText.Of(reminder.Stored),
        MessageText.Line(cause.Message));
}
