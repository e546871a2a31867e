using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Client;

/// <summary>A call to the cluster ended without a result.</summary>
public abstract class RaftClientException : Exception
{
    private protected RaftClientException(string message, Exception? inner = null) : base(message, inner)
    {
    }

    /// <summary>What the failure says about another try.</summary>
    internal FailureKind Kind { get; init; }
}

/// <summary>What a failed call says about another try.</summary>
internal enum FailureKind
{
    /// <summary>The cluster did not answer, and may do so later.</summary>
    Unavailable,

    /// <summary>The client had too many open calls.</summary>
    ClientBusy,

    /// <summary>The servers refuse such a call until a disk has more space.</summary>
    DiskReserved,

    /// <summary>Another try fails, too: the client is stopped, or the servers refuse such a call.</summary>
    Permanent,
}

/// <summary>The command was not applied, and never will be: calling again cannot apply it twice.</summary>
public sealed class CommandNotAppliedException(string reason, Exception? inner = null)
    : RaftClientException(reason, inner);

/// <summary>
/// The servers do not permit the call, because this client's certificate does not have the required role: see
/// <c>raft.tls.access</c> in the servers' configuration. The call changed nothing, and repeating it is useless until a server's
/// rules change.
/// </summary>
public sealed class NotPermittedException(string reason) : RaftClientException(reason);

/// <summary>
/// It is unknown whether the command was, or will be, applied: after it had been sent, the call timed out or the session
/// expired. After a timeout, it can still be applied although a query does not show it yet. So call again only if the
/// command is safe to repeat.
/// </summary>
public sealed class OutcomeUnknownException(string reason, Exception? inner = null)
    : RaftClientException(reason, inner);

/// <summary>
/// The query has no answer: no server answered in time; or (<see cref="IsFinal"/>) the state machine threw, or its answer
/// was too large. A query changes nothing, so it is always safe to ask again.
/// </summary>
public sealed class QueryFailedException(string reason, Exception? inner = null)
    : RaftClientException(reason, inner)
{
    /// <summary>
    /// Whether the state machine itself failed to answer: it threw, and the message has the exception's type and text, or
    /// the answer is larger than <see cref="IStateMachine.ResultBytesMax"/>. The same query of the same state fails again,
    /// on every server. False: no server answered, and one may do so later.
    /// </summary>
    public bool IsFinal { get; internal init; }
}

/// <summary>A server did not take a snapshot, or not in time. It is safe to ask again.</summary>
public sealed class SnapshotFailedException(string reason, Exception? inner = null)
    : RaftClientException(reason, inner);

/// <summary>
/// No backup was made, and no part of it remains; the message says why. It is safe to try again, or to ask another server.
/// </summary>
public sealed class BackupFailedException(string reason, Exception? inner = null)
    : RaftClientException(reason, inner);

/// <summary>The members of the cluster were not changed, and this call will not change them; the message says why.</summary>
/// <param name="reason">Why the leader refused; null if no leader accepted the change.</param>
/// <param name="message">The same reason, for a person.</param>
public sealed class MembersNotChangedException(MembershipRefusal? reason, string message) : RaftClientException(message)
{
    /// <summary>Why the leader refused; null if no leader accepted the change.</summary>
    public MembershipRefusal? Reason { get; } = reason;
}

/// <summary>Leadership was not transferred; the message says why. It is safe to ask again.</summary>
public sealed class LeadershipNotTransferredException(string reason, Exception? inner = null)
    : RaftClientException(reason, inner);

/// <summary>
/// The caller's token ended the call. It cannot recall a command that was sent: <see cref="OutcomeUnknown"/> tells whether
/// it was.
/// </summary>
public sealed class CallCanceledException(string reason, bool outcomeUnknown, CancellationToken token)
    : OperationCanceledException(reason, token)
{
    /// <summary>
    /// True: the command was sent, and may be applied or not. False: the command was not sent, so it was not applied and
    /// never will be; or the call was a query.
    /// </summary>
    public bool OutcomeUnknown { get; } = outcomeUnknown;
}
