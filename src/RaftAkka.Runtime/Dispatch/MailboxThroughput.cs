using Akka.Configuration;

namespace RaftAkka.Dispatch;

/// <summary>
/// How many messages an actor handles in a row (<c>throughput</c>), and for how long
/// (<c>throughput-deadline-time</c>), before other actors run.
/// </summary>
/// <param name="Throughput">The message count, in the form that Akka's mailbox expects.</param>
/// <param name="DeadlineTicks">The time limit in the form that Akka's mailbox expects; null for none.</param>
internal readonly record struct MailboxThroughput(int Throughput, long? DeadlineTicks)
{
    public const int Default = 100;

    public static MailboxThroughput Of(Config config)
    {
        var messages = Math.Max(1, config.GetInt("throughput", Default));
        var deadline = config.GetTimeSpan("throughput-deadline-time", TimeSpan.Zero, allowInfinite: false).Ticks;

        // Akka's mailbox handles one message more than its throughput says, and checks the deadline after
        // each. A deadline of 0 stops it after the first message, which is right only for a throughput of 1.
        return messages == 1
            ? new MailboxThroughput(1, 0)
            : new MailboxThroughput(messages - 1, deadline > 0 ? deadline : null);
    }
}
