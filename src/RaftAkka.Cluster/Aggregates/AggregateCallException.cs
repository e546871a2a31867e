namespace RaftAkka.Cluster.Aggregates;

/// <summary>Why a call to an aggregate has no answer.</summary>
public enum AggregateFailure
{
    /// <summary>The command may have taken effect, or may still do so. Retry it with the same key.</summary>
    OutcomeUnknown = 0,

    /// <summary>
    /// The handler has returned <c>Refuse</c>. A retry with the same key gets the same refusal.
    /// </summary>
    Refused = 1,

    /// <summary>Another command, user or tenant has used the key. This call has stored nothing.</summary>
    KeyReused = 2,

    /// <summary>A command with this key has succeeded, but its answer has expired or is unreadable.</summary>
    DoneWithoutAnswer = 3,

    /// <summary>The id, key, command or query cannot be used. This call has stored nothing.</summary>
    Invalid = 4,

    /// <summary>The aggregate's code or data has failed. This call has stored nothing.</summary>
    Faulted = 5,

    /// <summary>Too many requests wait. This call has stored nothing; retry it after a pause.</summary>
    Overloaded = 6,

    /// <summary>The aggregate cannot serve now. This call has stored nothing, and may be retried.</summary>
    Unavailable = 7,

    /// <summary>A read of the history, or a query at a version, needs events that are deleted.</summary>
    EventsDeleted = 8,

    /// <summary>
    /// A read of the history, or a query at a version, asks for a version that an erase or a restore has
    /// removed, or was interrupted by an erase or a restore.
    /// </summary>
    HistoryReplaced = 9,
}

/// <summary>A command or a query to an aggregate has no answer.</summary>
public sealed class AggregateCallException : Exception
{
    /// <summary>Makes a refusal, with the arguments of <c>Refuse</c>. The reason is its message.</summary>
    public AggregateCallException(string code, string reason)
        : this(AggregateFailure.Refused, reason) => Code = code;

    /// <summary>Makes any other failure.</summary>
    public AggregateCallException(AggregateFailure failure, string message)
        : base(message) => Failure = failure;

    internal AggregateCallException(AggregateFailure failure, string message, Exception cause)
        : base(message, cause) => Failure = failure;

    /// <summary>What became of the call.</summary>
    public AggregateFailure Failure { get; }

    /// <summary>The code that the handler has given to <c>Refuse</c>; null for other failures.</summary>
    public string? Code { get; }

    /// <summary>
    /// Whether the same call, with the same key, may succeed later: after an overload or an outage, or if
    /// only the other release of a rollout cannot read the call, or has no handler for it. If it is true, the
    /// caller has made no mistake, even with <see cref="AggregateFailure.Invalid"/>.
    /// </summary>
    public bool IsTransient
    {
        get => field || Failure
            is AggregateFailure.OutcomeUnknown or AggregateFailure.Overloaded or AggregateFailure.Unavailable;
        init;
    }
}
