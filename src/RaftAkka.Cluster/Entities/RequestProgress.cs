using System.Runtime.CompilerServices;
using Akka.Actor;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// What one <c>Ask</c> has done at one entity. A handler can continue a request in a later message with the
/// same sender, as <c>PipeTo(Self, Sender)</c> does. So this goes with the sender, also through a restart.
/// </summary>
internal sealed class RequestProgress(string persistenceId, string? commandId)
{
    private static readonly ConditionalWeakTable<IActorRef, RequestProgress> BySender = [];

    public string PersistenceId => persistenceId;

    public bool HasId => commandId is not null;

    public bool HasStored { get; private set; }

    /// <summary>The id for the request's first write; null after that, or if it has none.</summary>
    public string? UnstoredId => HasStored ? null : commandId;

    /// <summary>Null for a sender that no handler of this entity has left waiting.</summary>
    public static RequestProgress? Find(IActorRef sender, string persistenceId) =>
        BySender.TryGetValue(sender, out var one) && one.PersistenceId == persistenceId ? one : null;

    /// <summary>Whether a sender that still waits has made any entity of this node store events.</summary>
    public static bool HasStoredFor(IActorRef sender) =>
        BySender.TryGetValue(sender, out var one) && one.HasStored;

    public void OnStored() => HasStored = true;

    /// <summary>If the request has come from another entity of this node, that one keeps its own.</summary>
    public void KeepFor(IActorRef sender) => BySender.TryAdd(sender, this);
}
