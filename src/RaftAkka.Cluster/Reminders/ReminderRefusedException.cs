using System.Text;
using RaftAkka.Persistence.Wire;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// A reminder's recipient is unknown or has too many reminders, or its region's extractor cannot route them.
/// The journal has stored nothing of the call, and none of the events that came with it.
/// </summary>
public sealed class ReminderRefusedException(string message) : Exception(message)
{
    internal static ReminderRefusedException Of(Result refusal)
    {
        var queue = MessageText.Line(Encoding.UTF8.GetString(refusal.Data ?? []));
        var recipient = queue is [.. var type, '/'] ? $"the shard type \"{type}\"" : $"the actor \"{queue}\"";
        return new(refusal.Status == Status.TooManyReminders
            ? $"Too many reminders: {recipient} has {refusal.Value}, and these would exceed max-pending. "
                + "Nothing was stored. Cancel some, or raise akka.raft-reminders.max-pending."
            : $"Unknown recipient: no node with reminders has had {recipient} yet. Nothing was stored. Check "
                + "the name, and first start its shard region, or give the actor that name with Register.");
    }
}
