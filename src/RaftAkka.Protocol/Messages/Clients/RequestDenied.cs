namespace RaftAkka.Protocol.Messages.Clients;

/// <summary>
/// Takes the place of a client's request that the access rules do not permit. The server's transport creates it, so that the
/// request itself reaches no actor. Answered with <see cref="BatchRefused"/> by the client's <c>ClientSession</c> actor, and
/// with <see cref="ClientRefused"/> by the <c>sessions</c> actor. A duplicate gets the same answer.
/// </summary>
/// <param name="Batch">The number of the request; 0 if it has none.</param>
/// <param name="Reason">Why the request is not permitted, for the user.</param>
internal sealed record RequestDenied(long Batch, string Reason) : IClientRequest
{
    /// <summary>
    /// The commands or queries that are not permitted; empty if the reason applies to the whole request.
    /// </summary>
    public IReadOnlyList<SequenceNumber> Causes { get; init; } = [];
}
