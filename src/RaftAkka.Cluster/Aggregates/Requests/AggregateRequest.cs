using System.Diagnostics;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Requests;

/// <summary>A command or a query. Each attempt of a call sends it again.</summary>
/// <param name="CallId">The same in all attempts, and unique among those of one actor system.</param>
/// <param name="Kind">A command or a query.</param>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Key">A query has a generated one, by which its attempts join.</param>
/// <param name="Fingerprint">Empty with a generated key.</param>
/// <param name="Deadline">By this process's monotonic clock. It travels as the remaining time.</param>
/// <param name="Trace">The caller's span; the default if nobody listens.</param>
internal sealed record AggregateRequest(
    long CallId, InputKind Kind, string Id, CommandKey Key, byte[] Fingerprint, TimeSpan Deadline,
    ActivityContext Trace)
{
    /// <summary>
    /// Null once the call has ended, or too many bytes have arrived after a remote attempt. An attempt in a
    /// region's buffer then holds little.
    /// </summary>
    public TypedBytes? Body { get; set; }
}

/// <summary>The outcome of some attempts of one call, which have joined each other.</summary>
internal sealed record AggregateReply(long CallId, int Attempts, Outcome Outcome);

/// <summary>
/// Tells an aggregate that a message or a reminder is due. It may be lost, repeated or late, so the aggregate
/// reads from the journal what is pending.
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

/// <summary>Tells a message or a reminder from the others that have had its key.</summary>
internal readonly record struct MessageId(long Token, long Due)
{
    public static MessageId Of(StoredReminder message) => new(message.Token, message.Due);
}
