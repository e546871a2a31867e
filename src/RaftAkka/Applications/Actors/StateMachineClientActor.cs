using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Typed;

namespace RaftAkka.Actors;

/// <summary>
/// The client of a <see cref="StateMachine{TState, TCommand, TResult}"/> as an actor. Tell or Ask it commands
/// and queries, bare or in a <see cref="RaftRequest"/>.
/// </summary>
/// <remarks>
/// Each request gets one reply: its result, a <see cref="NullResult"/>, or a <see cref="Status.Failure"/>
/// with the request as its state. The cause is a <see cref="CommandNotAppliedException"/>, an
/// <see cref="OutcomeUnknownException"/> or a <see cref="QueryFailedException"/>. The commands of one sender
/// apply in the order sent; only one with an unknown outcome may apply later.
/// </remarks>
public static class StateMachineClientActor
{
    /// <summary>The actor for the cluster in the section <c>raft</c> of an actor system's HOCON.</summary>
    /// <inheritdoc cref="RaftClient.For" path="/exception"/>
    public static Props Props<TCommand, TResult>(ActorSystem system) =>
        Props<TCommand, TResult>(RaftClient.For(system));

    /// <summary>The actor over a client, which keeps running when the actor stops.</summary>
    public static Props Props<TCommand, TResult>(IRaftClient raft) =>
        Props<TCommand, TResult>(raft, JsonStateMachineCodec.Default);

    /// <summary>The actor over a client, for a state machine with a codec of its own.</summary>
    public static Props Props<TCommand, TResult>(IRaftClient raft, IStateMachineCodec codec)
    {
        ArgumentNullException.ThrowIfNull(raft);
        ArgumentNullException.ThrowIfNull(codec);
        return Akka.Actor.Props.Create(() => new TypedClientActor<TCommand, TResult>(raft, codec))
            .WithDeploy(Deploy.Local);
    }

    /// <summary>
    /// Lets a probe play the cluster for code that uses tasks. The probe gets each command or query, and
    /// replies as the client actor would. Both pass through the codec, as they do with servers.
    /// </summary>
    /// <param name="actor">The probe. A call waits for its reply for 10 seconds by default.</param>
    /// <param name="codec">The state machine's codec; null for the default.</param>
    public static StateMachineClient<TCommand, TResult> AsStateMachineClient<TCommand, TResult>(
        this IActorRef actor, IStateMachineCodec? codec = null)
    {
        ArgumentNullException.ThrowIfNull(actor);
        var machine = new PlayedMachine<TCommand, TResult>(actor, codec ?? JsonStateMachineCodec.Default);
        return new StateMachineClient<TCommand, TResult>(machine, machine);
    }
}
