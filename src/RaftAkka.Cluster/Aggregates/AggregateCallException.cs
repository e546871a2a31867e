namespace RaftAkka.Cluster.Aggregates;

/// <summary>Why a call to an aggregate did not return an answer.</summary>
public enum AggregateFailure
{
    /// <summary>The command may have taken effect, or may still do so. Retry it with the same key.</summary>
    OutcomeUnknown = 0,

    /// <summary>
    /// The handler has returned <c>Refuse</c>. A retry with the same key gets the same refusal.
    /// </summary>
    Refused = 1,

    /// <summary>
    /// The idempotency key was used by another command, user or tenant. This call has stored nothing.
    /// </summary>
    KeyReused = 2,

    /// <summary>A command with this key has succeeded, but its answer has expired or is unreadable.</summary>
    DoneWithoutAnswer = 3,

    /// <summary>The id, key, command or query cannot be used. This call has stored nothing.</summary>
    Invalid = 4,

    /// <summary>The aggregate's code or data has failed. This call has stored nothing.</summary>
    Faulted = 5,

    /// <summary>
    /// Too many requests are waiting. This call has stored nothing; retry it after a pause.
    /// </summary>
    Overloaded = 6,

    /// <summary>The aggregate cannot serve now. This call has stored nothing, and may be retried.</summary>
    Unavailable = 7,

    /// <summary>A read of the history, or a query at a version, needs events that are deleted.</summary>
    EventsDeleted = 8,

    /// <summary>
    /// A history read or a query at a version asked for a version that an erase or a restore has removed, or
    /// was interrupted by an erase or a restore.
    /// </summary>
    HistoryReplaced = 9,
}

/// <summary>Thrown when a command or a query to an aggregate does not return an answer.</summary>
public sealed class AggregateCallException : Exception
{
    /// <summary>
    /// Creates the exception for a refusal, from the arguments of <c>Refuse</c>. The reason becomes its
    /// message.
    /// </summary>
    public AggregateCallException(string code, string reason)
        : this(AggregateFailure.Refused, reason) => Code = code;

    /// <summary>Creates the exception for a failure other than a refusal.</summary>
    public AggregateCallException(AggregateFailure failure, string message)
        : base(message) => Failure = failure;

    internal AggregateCallException(AggregateFailure failure, string message, Exception cause)
        : base(message, cause) => Failure = failure;

    /// <summary>How the call failed.</summary>
    public AggregateFailure Failure { get; }

    /// <summary>The code that the handler has given to <c>Refuse</c>; null for other failures.</summary>
    public string? Code { get; }

    /// <summary>
    /// Whether the same call, with the same key, may succeed later. That is so after an overload or an
    /// outage, and during a rolling deploy if only the other release cannot deserialize or handle the call.
    /// If true, the caller has made no mistake, even with <see cref="AggregateFailure.Invalid"/>.
    /// </summary>
    public bool IsTransient
    {
        get => field || Failure
            is AggregateFailure.OutcomeUnknown or AggregateFailure.Overloaded or AggregateFailure.Unavailable;
        init;
    }
}
