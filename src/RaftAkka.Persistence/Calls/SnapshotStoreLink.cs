using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Serialization;

namespace RaftAkka.Persistence.Calls;

/// <summary>A snapshot that is ready to be saved. Later changes of its state do not reach it.</summary>
/// <param name="Serializer">The serializer of the state.</param>
/// <param name="Head">That serializer's id, and the manifest.</param>
/// <param name="Payload">The state's bytes.</param>
internal sealed record SerializedSnapshot(Serializer Serializer, byte[] Head, byte[] Payload)
{
    public SnapshotLabel Label { get; init; }
}

/// <summary>
/// Lets an actor treat its snapshots as a cache, for which Akka's messages have no fields. The actor loads an
/// <see cref="UnreadSnapshot"/>, and saves a <see cref="SerializedSnapshot"/>. So it can tell an unreadable
/// state from an outage of the store, and never deserializes an outdated one.
/// </summary>
internal sealed class SnapshotStoreLink
{
    private static readonly ConditionalWeakTable<IActorRef, SnapshotStoreLink> Expected = [];

    /// <summary>Null until the load's answer, and for good if the store is not RaftAkka's.</summary>
    public SnapshotCalls? Store { get; private set; }

    /// <summary>The recovery that began with the load; null while <see cref="Store"/> is.</summary>
    public ActorHistory? Recovery { get; private set; }

    /// <summary>The store calls this for each load.</summary>
    public static void OnLoad(IActorRef actor, SnapshotCalls store, ActorHistory recovery)
    {
        if (!Expected.Remove(actor, out var link)) return;

        recovery.DeserializesSnapshot = true;
        link.Store = store;
        link.Recovery = recovery;
    }

    /// <summary>The actor calls this before the load of a recovery.</summary>
    public void ExpectLoad(IActorRef actor) => Expected.AddOrUpdate(actor, this);
}
