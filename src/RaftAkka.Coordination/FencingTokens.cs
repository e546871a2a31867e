using Akka.Actor;

namespace RaftAkka.Coordination;

/// <summary>Gives singletons and entities the fencing token of the <see cref="RaftLease"/> that Akka has acquired for them.</summary>
public static class FencingTokens
{
    /// <summary>The token of a cluster singleton; null unless this node holds its lease now.</summary>
    /// <param name="context">The context of the singleton, or of an actor below it.</param>
    public static long? SingletonToken(this IActorContext context) => Find(context, manager => $"singleton-{manager}");

    /// <summary>The token of an entity's shard; null unless this node holds its lease now.</summary>
    /// <param name="context">The context of the entity, or of an actor below it.</param>
    public static long? ShardToken(this IActorContext context) =>
        Find(context, shard => $"shard-{Uri.UnescapeDataString(shard.Parent.Name)}-{Uri.UnescapeDataString(shard.Name)}");

    // Akka derives the name of a lease from the actor that acquires it. A supervisor may be between that actor and the caller.
    private static long? Find(IActorContext context, Func<ActorPath, string> leaseOf)
    {
        ArgumentNullException.ThrowIfNull(context);
        var leases = RaftLeases.Get(context.System);
        for (var ancestor = context.Self.Path.Parent; ancestor.Depth > 1; ancestor = ancestor.Parent)
            if (leases.TokenOf($"{context.System.Name}-{leaseOf(ancestor)}") is { } token) return token;
        return null;
    }
}
