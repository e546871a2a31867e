using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>Builds the errors that explain why an erase was refused, and what to do.</summary>
internal static class EraseRefusals
{
    public static CommandNotAppliedException Of(byte[] id, MessagePending pending)
    {
        var (recipient, key, obstacle) = pending;
        var retry = MessageAdvice.Command("messages retry", recipient, key);
        var force = MessageAdvice.Command("erase --force", Encoding.UTF8.GetString(id));
        var queue = recipient.Split('/')[0];
        var (state, cure) = obstacle switch
        {
            MessageObstacle.Parked => ("is parked", $"Mend its cause, run `{retry}`, and erase again."),
            MessageObstacle.Failing => ("keeps failing",
                $"`{MessageAdvice.List(queue, "failing")}` shows its error. Mend that, and erase again."),
            MessageObstacle.ClassPaused => ("waits, because its class is paused",
                $"Run `{MessageAdvice.Command("messages resume", queue)}`, and erase again."),
            MessageObstacle.AllPaused => ("waits, because all deliveries are paused",
                $"Run `{MessageAdvice.Command("messages resume")}`, and erase again."),
            _ => ("has not arrived in time", "Erase again later."),
        };
        return Refuse(
            id,
            $"the message '{MessageText.Line(key)}' to '{MessageText.Line(recipient)}' {state}. {cure} "
            + $"`{force}` drops all messages to the id, and loses their effect for good. Repeat any "
            + "--recipient with it.");
    }

    public static CommandNotAppliedException OfUnnamedRecipient(byte[] id, string entity) => Refuse(
        id,
        $"'{MessageText.Line(entity)}' has reminders, which could store the data again if that entity has "
        + "this id. Name the id's own entity or actor: pass its Recipient to EraseAsync, or --recipient "
        + "TYPE/ID to the tool.");

    public static CommandNotAppliedException OfUnknownClass(byte[] id) => Refuse(
        id,
        "it is an aggregate whose class the catalog does not list, so its messages and reminders would stay. "
        + "Erase it with its IAggregateClient, or pass its Recipient to EraseAsync, or --recipient CLASS/ID "
        + "to the tool.");

    public static CommandNotAppliedException OfLimitedRole(byte[] id) => Refuse(
        id,
        "before feature level 7, it would drop the messages that the aggregate has sent, and this client's "
        + "role may not list those. Erase with a role that is not limited to some ids, or let the journal "
        + "adopt that level.");

    public static CommandNotAppliedException OfImport(byte[] id) =>
        Refuse(id, "an import into the journal is unfinished. Finish the import, and erase again.");

    private static CommandNotAppliedException Refuse(byte[] id, string reason)
    {
        var text = $"The id '{MessageText.Line(Encoding.UTF8.GetString(id))}' is not erased: {reason}";
        return new(text, new EraseRefusedException(text));
    }
}

/// <summary>The inner exception when a healthy journal rejects an erasure.</summary>
internal sealed class EraseRefusedException(string message) : Exception(message);
