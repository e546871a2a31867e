using Akka.Actor;
using RaftAkka.Protocol;

namespace RaftAkka.Actors;

/// <summary>
/// Wraps a request to a client actor, to add a correlation value or options. Its reply is always a
/// <see cref="RaftReply"/>.
/// </summary>
/// <param name="Message">The command or query.</param>
/// <param name="Correlation">Any value, which comes back in the reply. The servers do not get it.</param>
public sealed record RaftRequest(object Message, object? Correlation = null)
    : INoSerializationVerificationNeeded
{
    /// <summary>How long to try, from the arrival at the actor. Default: the client's timeout.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>What the answer to a query promises. Default: linearizable.</summary>
    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;
}

/// <summary>The one reply to a <see cref="RaftRequest"/>.</summary>
/// <param name="Message">The result, a <see cref="NullResult"/> or a <see cref="Status.Failure"/>.</param>
/// <param name="Correlation">The request's correlation value.</param>
public sealed record RaftReply(object Message, object? Correlation) : INoSerializationVerificationNeeded;

/// <summary>A request succeeded, and its result is null, which Akka cannot send as a message.</summary>
/// <param name="Request">The command or query.</param>
public sealed record NullResult(object Request) : INoSerializationVerificationNeeded;
