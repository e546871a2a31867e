using System.ComponentModel;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// A client without a session registers one through the log. Answered with <see cref="SessionRegistered"/> or
/// <see cref="BatchRefused"/>. A duplicate may register a second session, which expires unused.
/// </summary>
/// <param name="Batch">The client's number for this request.</param>
/// <param name="Token">The client's random token for the session. Without one, it is refused.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RegisterSession(long Batch, SessionToken Token) : IClientRequest;

/// <summary>The session is registered and committed. The token is not sent back, as the client knows it.</summary>
/// <param name="Batch">The number of the request.</param>
/// <param name="Session">The index of the entry that registered the session.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SessionRegistered(long Batch, LogIndex Session) : IClientReply;

/// <summary>
/// A client sends commands. Answered with <see cref="BatchResults"/> or <see cref="BatchRefused"/>. The
/// client may repeat them to any leader, with the same session and sequence numbers.
/// </summary>
/// <param name="Batch">The client's number for this attempt.</param>
/// <param name="Payload">
/// An encoded <see cref="CommandBatch"/>, which becomes the log entry's payload unchanged.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SendCommands(long Batch, ReadOnlyMemory<byte> Payload) : IClientRequest
{
    /// <summary>
    /// The maximum number of unanswered urgent batches per client, on top of its other requests.
    /// </summary>
    internal const int UrgentInFlightMax = 2;

    /// <summary>
    /// Whether the commands may use the capacity that a busy server reserves for lease renewals.
    /// </summary>
    internal bool IsUrgent { get; init; }

    /// <summary>
    /// The trace to which one of the commands belongs, as a W3C <c>traceparent</c>; empty if none is traced, or if the
    /// client's release does not send it.
    /// </summary>
    public string TraceParent { get; init; } = "";
}

/// <summary>
/// A client sends queries to any server. Answered like commands. Queries are not written to the log, and need
/// no session (<see cref="SessionId.None"/>).
/// </summary>
/// <param name="Batch">The client's number for this attempt.</param>
/// <param name="Payload">An encoded <see cref="CommandBatch"/> with the queries as bodies.</param>
/// <param name="Consistency">The required consistency.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SendQueries(
    long Batch, ReadOnlyMemory<byte> Payload, ReadConsistency Consistency = ReadConsistency.Linearizable)
    : IClientRequest
{
    /// <summary>
    /// Whether the server may wait for a change before it answers, for at most
    /// <see cref="ILongPolling.TimeMax"/>. Only the first query is answered then.
    /// </summary>
    public bool IsLongPoll { get; init; }

    /// <summary>
    /// The size of the messages into which the server splits the answer, in bytes. A larger result travels
    /// alone. 0 asks for one message.
    /// </summary>
    internal int AnswerPartBytes { get; init; }

    /// <summary>
    /// Whether the client has sent <see cref="AskTerm"/> to followers for this attempt. The leader may then
    /// answer without a heartbeat round: see <see cref="BatchResults.Quorum"/>.
    /// </summary>
    internal bool HasWitnesses { get; init; }

    /// <summary>
    /// Whether a server that has loaded nothing yet may answer from its empty state. Never sent: it is for a
    /// caller in the server's process that probes the server, or that checks the age of each answer itself.
    /// </summary>
    internal bool AcceptsUnloadedState { get; init; }
}

/// <summary>The results of a batch.</summary>
/// <param name="Batch">The number of the request.</param>
/// <param name="Results">
/// The results of the commands or queries, in order. The client repeats those without a result.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BatchResults(long Batch, IReadOnlyList<CommandResult> Results) : IClientReply
{
    /// <summary>Whether another part follows: see <see cref="SendQueries.AnswerPartBytes"/>.</summary>
    internal bool Continues { get; init; }

    /// <summary>
    /// The servers whose majority must confirm these results before the client uses them; null if no
    /// confirmation is needed. Set in each part of an answer, and only with
    /// <see cref="SendQueries.HasWitnesses"/>.
    /// </summary>
    internal ReadQuorum? Quorum { get; init; }
}

/// <summary>The server has refused a request, or its outcome is unknown.</summary>
/// <param name="Batch">The number of the request.</param>
/// <param name="Reason">The reason.</param>
/// <param name="View">The leader to ask instead, if it is known.</param>
/// <param name="Facts">A message for the user; may be empty.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BatchRefused(long Batch, RefusalReason Reason, ClusterView View, string Facts) : IClientReply
{
    /// <summary>
    /// The commands or queries that caused the refusal. The client may repeat the others without them. Empty if the reason
    /// applies to the whole request. Only with <see cref="RefusalReason.Malformed"/>, <see
    /// cref="RefusalReason.NotPermitted"/> and <see cref="RefusalReason.DiskReserved"/>.
    /// </summary>
    public IReadOnlyList<SequenceNumber> Causes { get; init; } = [];
}

/// <summary>Why a request was refused. The numbers are part of the wire format.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RefusalReason : byte
{
    /// <summary>
    /// This server does not lead, or for queries, knows no leader to ask. This attempt is certainly not in
    /// the log.
    /// </summary>
    NotLeader = 1,

    /// <summary>
    /// The server is overloaded, or its disk is full. This attempt is certainly not in the log. Try again
    /// later.
    /// </summary>
    Busy = 2,

    /// <summary>
    /// The server lost its leadership before the entry was committed, so the outcome is unknown. To find out,
    /// repeat the commands with the same session and sequence numbers.
    /// </summary>
    LeadershipLost = 3,

    /// <summary>The batch is too large. It is certainly not in the log, and repeating it is useless.</summary>
    TooLarge = 4,

    /// <summary>
    /// The bytes are not a valid batch, or some commands are not valid. The batch is certainly not in the log, and repeating it
    /// is useless.
    /// </summary>
    Malformed = 5,

    /// <summary>
    /// The client's certificate does not have the required role. The request is certainly not in the log.
    /// </summary>
    NotPermitted = 6,

    /// <summary>
    /// Some commands add data, and a voter's free space is reserved for deletes and compaction. The batch is
    /// certainly not in the log. These commands can succeed when that disk has more space.
    /// </summary>
    DiskReserved = 7,

    /// <summary>
    /// An unknown reason from a later release, from which nothing can be concluded. Only clients see it.
    /// </summary>
    Unknown = 255,
}
