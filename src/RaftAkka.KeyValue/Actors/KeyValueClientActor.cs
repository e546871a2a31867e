using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>
/// The client of the key-value store as an actor. Tell or Ask it a <see cref="Put"/>, a <see cref="Get"/> or
/// another request of this namespace, a <see cref="Transaction"/> or a <see cref="RangeQuery"/>, bare or in a
/// <see cref="RaftRequest"/>.
/// </summary>
/// <inheritdoc cref="StateMachineClientActor" path="/remarks"/>
public static class KeyValueClientActor
{
    /// <summary>The actor for the cluster in the section <c>raft</c> of an actor system's HOCON.</summary>
    /// <inheritdoc cref="RaftClient.For" path="/exception"/>
    public static Props Props(ActorSystem system) => Props(RaftClient.For(system));

    /// <summary>The actor over a client, which keeps running when the actor stops.</summary>
    public static Props Props(IRaftClient raft)
    {
        ArgumentNullException.ThrowIfNull(raft);
        return Akka.Actor.Props.Create(() => new StoreClientActor(raft)).WithDeploy(Deploy.Local);
    }

    /// <summary>
    /// Lets a probe play the store for code that uses tasks. The probe gets each call as a message, and
    /// replies as the client actor would.
    /// </summary>
    /// <param name="actor">The probe. A call waits for its reply for 10 seconds by default.</param>
    public static IKeyValueClient AsKeyValueClient(this IActorRef actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        return new PlayedStore(actor, leasePrefix: null);
    }
}
