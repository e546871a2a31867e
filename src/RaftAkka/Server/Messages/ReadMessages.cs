using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Server.Messages;

/// <summary>
/// A <c>ClientSession</c> forwards an <see cref="AskTerm"/> to the server, because the session's own view of
/// the term may lag behind a vote. The session gets exactly one <see cref="TermTold"/> while the node is
/// alive.
/// </summary>
internal sealed record ClientAsksTerm(long Batch) : INoSerializationVerificationNeeded;

/// <summary>The server's reply for the client. This envelope has no wire format, so no client can forge it.</summary>
internal sealed record TermTold(TermReply Reply) : INoSerializationVerificationNeeded;

/// <summary>
/// A <c>ClientSession</c> passes on a client's queries after it has validated them. The sender gets exactly one answer while the
/// node is alive: <see cref="QueriesAnswered"/> from the machine, or <see cref="ProposalRefused"/> from the server.
/// </summary>
/// <remarks>
/// The server ignores a bare <see cref="SendQueries"/>. This envelope has no wire format, so a client cannot bypass the checks and
/// limits of its session by addressing the server's actor.
/// </remarks>
/// <param name="Request">The client's message, whose payload is a well-formed <see cref="CommandBatch"/>.</param>
internal sealed record ValidatedQueries(SendQueries Request) : INoSerializationVerificationNeeded
{
    /// <summary>
    /// A linearizable read without a query: the server answers it once it has applied everything that was committed before.
    /// </summary>
    public static readonly ValidatedQueries Barrier = new(
        new SendQueries(Batch: 1, CommandBatch.Encode(new SessionId(0), new SequenceNumber(0), [])));

    /// <summary>Whether the machine has anything to compute, unlike for a <see cref="Barrier"/>.</summary>
    public bool HasQueries => Request.Payload.Length > Barrier.Request.Payload.Length;
}
