using Akka.Actor;

namespace RaftAkka.Client;

/// <summary>A request of the facade to its actor. It must end even if the actor has stopped.</summary>
internal interface IFacadeRequest : INoSerializationVerificationNeeded
{
    /// <summary>Ends a request that the actor did not accept, and that was not sent to any server.</summary>
    void Refuse(string reason);
}

/// <summary>The caller has canceled a call, which makes room for another.</summary>
internal sealed class CanceledCall(ClientCall call) : IFacadeRequest
{
    public ClientCall Call { get; } = call;

    public void Refuse(string reason) => Call.EndCanceled();
}

/// <summary>A server has stopped by itself, which its client cannot see.</summary>
/// <param name="Facts">The server, the reason and what to do, in sentences.</param>
/// <param name="Cause">The exception that stopped it.</param>
internal sealed record ServerFailure(string Facts, Exception Cause);

/// <summary>The owner of the servers ends the open calls that a failure leaves without an answer.</summary>
/// <param name="FailureOf">The failure that ends a call; null if the call stays open.</param>
internal sealed record EndFailedCalls(Func<ClientCall, ServerFailure?> FailureOf) : IFacadeRequest
{
    public void Refuse(string reason)
    {
        // A stopped client has no open calls.
    }
}

/// <summary>Tells the client's actor that there are requests in its <see cref="SubmissionQueue"/>.</summary>
internal sealed class RequestsSubmitted : INoSerializationVerificationNeeded
{
    public static readonly RequestsSubmitted Instance = new();
}

/// <summary>Tells the client to disconnect from the servers and to stop.</summary>
/// <param name="DrainTimeout">How long to wait until all open calls have ended.</param>
internal sealed record StopClient(TimeSpan DrainTimeout) : INoSerializationVerificationNeeded
{
    /// <summary>Stops without waiting.</summary>
    public static readonly StopClient Instance = new(TimeSpan.Zero);
}

/// <summary>The client is stopping, and checks whether all open calls have ended.</summary>
/// <param name="Deadline">When it stops anyway, on the scheduler's clock.</param>
internal sealed record CheckDrained(TimeSpan Deadline) : INoSerializationVerificationNeeded;
