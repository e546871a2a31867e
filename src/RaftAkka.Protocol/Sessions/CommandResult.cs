using System.ComponentModel;

namespace RaftAkka.Protocol.Sessions;

/// <summary>The outcome of a committed command. The numbers are part of the wire format.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CommandStatus : byte
{
    /// <summary>
    /// The command was applied, now or at an earlier attempt. It was applied only once, and this is its
    /// result.
    /// </summary>
    Done = 0,

    /// <summary>
    /// This attempt was not applied, because the session does not exist or has expired. An earlier attempt
    /// may have been applied.
    /// </summary>
    SessionExpired = 1,

    /// <summary>
    /// This attempt was not applied, because the client had already acknowledged the command's result, which
    /// was then deleted.
    /// </summary>
    AlreadyAcknowledged = 2,

    /// <summary>The command was not applied, because the session has too many unacknowledged results.</summary>
    TooManyUnacknowledged = 3,

    /// <summary>The command was not applied, because the bytes were not a valid batch.</summary>
    Malformed = 4,

    /// <summary>
    /// The command was applied, or the query answered, but the result is larger than <see
    /// cref="IStateMachine.ResultBytesMax"/> and is not sent.
    /// </summary>
    ResultTooLarge = 5,

    /// <summary>
    /// The state machine threw an exception for a query. The result contains the exception's type and text in
    /// UTF-8. Other servers have the same state, so asking them is useless.
    /// </summary>
    QueryFailed = 6,

    /// <summary>
    /// An unknown status from a later release, from which nothing can be concluded. Only clients see it.
    /// </summary>
    Unknown = 255,
}

/// <summary>The result of one command.</summary>
/// <param name="Sequence">The command's number.</param>
/// <param name="Status">The outcome.</param>
/// <param name="Result">
/// The state machine's result if the command was applied, or the reason if a query failed; otherwise empty.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct CommandResult(
    SequenceNumber Sequence, CommandStatus Status, ReadOnlyMemory<byte> Result);
