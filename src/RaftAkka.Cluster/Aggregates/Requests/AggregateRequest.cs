using System.Diagnostics;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Requests;

/// <summary>A command or a query. Each attempt of a call sends it again.</summary>
/// <param name="CallId">The same in all attempts, and unique among those of one actor system.</param>
/// <param name="Kind">A command or a query.</param>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Key">
/// The idempotency key. A query has a generated key, by which its attempts are merged.
/// </param>
/// <param name="Fingerprint">Empty with a generated key.</param>
/// <param name="Deadline">On this process's monotonic clock. It is serialized as the remaining time.</param>
/// <param name="Trace">The caller's span; the default if nobody listens.</param>
internal sealed record AggregateRequest(
    long CallId, InputKind Kind, string Id, CommandKey Key, byte[] Fingerprint, TimeSpan Deadline,
    ActivityContext Trace)
{
    /// <summary>
    /// Null once the call has ended, or, for a remote attempt, once too many bytes have arrived after it. An
    /// attempt that waits in a region's buffer then holds little memory.
    /// </summary>
    public TypedBytes? Body { get; set; }
}

/// <summary>The outcome of one or more merged attempts of a call.</summary>
internal sealed record AggregateReply(long CallId, int Attempts, Outcome Outcome);

/// <summary>
/// Tells an aggregate that a message or a reminder is due. A notice may be lost, duplicated or late, so the
/// aggregate reads its pending messages from the journal.
/// </summary>
internal sealed record DueNotice(string Id, string Key, long Token, long Due)
{
    // No message has this token.
    private const long NoToken = 0;

    /// <summary>The message that may run now, even if it has failed; null if no back-off ends.</summary>
    public MessageId? EndsBackoffOf => Token == NoToken ? null : new MessageId(Token, Due);

    /// <summary>Lets a sender's messages up to this one run, unless they wait behind a failed one.</summary>
    public DueNotice KeepingBackoff() => this with { Token = NoToken };
}

/// <summary>Distinguishes a message or a reminder from others that have had the same key.</summary>
internal readonly record struct MessageId(long Token, long Due)
{
    public static MessageId Of(StoredReminder message) => new(message.Token, message.Due);
}
