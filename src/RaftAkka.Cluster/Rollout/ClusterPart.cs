using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.AkkaInternals;

namespace RaftAkka.Cluster.Rollout;

/// <summary>
/// A part of the application that needs the oldest copy of its role: a singleton, or anything with a shard
/// region, whose coordinator is a singleton.
/// </summary>
/// <param name="Name">How messages call it, such as "shard region 'orders'".</param>
/// <param name="Manager">The path of its singleton's manager, which every copy with the part has.</param>
/// <param name="Role">The role of those copies; empty for all copies.</param>
internal sealed record ClusterPart(string Name, string Manager, string Role)
{
    /// <summary>Begins the name of a projection's region.</summary>
    public const string ProjectionPrefix = "raft-projection-";

    /// <summary>Begins the name of an aggregate's region.</summary>
    public const string AggregatePrefix = "raft-aggregate-";

    private const string DaemonPrefix = "sharded-daemon-process-";

    /// <summary>Its region or proxy on this copy; null for a singleton.</summary>
    public IActorRef? Region { get; init; }

    /// <summary>The type name of its region; null for a singleton.</summary>
    public string? Type { get; init; }

    public bool IsProxy { get; init; }

    /// <summary>
    /// The parts that this copy has started. Akka keeps no list of singletons or proxies, and tells no
    /// region's role, so this reads the <c>Props</c> of the actors.
    /// </summary>
    public static IEnumerable<ClusterPart> FindAll(ExtendedActorSystem system)
    {
        var guardian = ActorTree.SystemGuardianOf(system);
        var sharding = ActorTree.ChildOf(
            guardian, system.Settings.Config.GetString("akka.cluster.sharding.guardian-name", "sharding"));
        var topLevel =
            ActorTree.ChildrenOf(ActorTree.UserGuardianOf(system)).Concat(ActorTree.ChildrenOf(guardian));
        return ActorTree.ChildrenOf(sharding).Select(AsRegion).Concat(topLevel.Select(AsSingleton))
            .OfType<ClusterPart>();
    }

    /// <summary>
    /// Akka names a region's coordinator after the region, and takes any actor with that name for it.
    /// </summary>
    public static bool Collide(string name, string other) =>
        other == $"{name}Coordinator" || name == $"{other}Coordinator";

    /// <summary>Checks a name with <see cref="Collide"/>.</summary>
    /// <param name="kind">How messages call such parts.</param>
    /// <param name="name">The name of a part that needs a region.</param>
    /// <param name="earlier">The names of the parts of that kind that have one.</param>
    /// <returns>Why the part cannot have a region; null if it can.</returns>
    public static string? FindCollision(string kind, string name, IEnumerable<string> earlier) =>
        earlier.FirstOrDefault(other => Collide(name, other)) is { } taken
            ? $"The {kind} '{name}' does not run, because its name collides in Akka.Cluster.Sharding with "
                + $"that of the {kind} '{taken}', which was added before it. Give it another name."
            : null;

    private static ClusterPart? AsRegion(IActorRef actor)
    {
        if (ActorTree.PropsOf(actor) is not { Arguments: [string type, ..] } props
            || props.Type != ClusterTypes.Region)
            return null;

        var escaped = Uri.EscapeDataString(type);
        var isProxy = actor.Path.Name != escaped;
        var manager = actor.Path.Parent / $"{escaped}Coordinator";
        var role = props.Arguments.OfType<ClusterShardingSettings>().FirstOrDefault()?.Role;
        var name = isProxy ? $"proxy of the {NameOf(type)}" : NameOf(type);
        return new ClusterPart(name, manager.ToStringWithoutAddress(), role ?? "")
        {
            Region = actor,
            Type = type,
            IsProxy = isProxy,
        };
    }

    private static ClusterPart? AsSingleton(IActorRef actor)
    {
        if (ActorTree.PropsOf(actor) is not { } props || props.Type != typeof(ClusterSingletonManager))
            return null;

        var role = props.Arguments.OfType<ClusterSingletonManagerSettings>().FirstOrDefault()?.Role;
        return new ClusterPart(
            $"singleton '{actor.Path.Name}'", actor.Path.ToStringWithoutAddress(), role ?? "");
    }

    private static string NameOf(string type) =>
        type.StartsWith(ProjectionPrefix, StringComparison.Ordinal)
            ? $"projection '{type[ProjectionPrefix.Length..]}'"
        : type.StartsWith(DaemonPrefix, StringComparison.Ordinal) ? $"daemon '{type[DaemonPrefix.Length..]}'"
        : type.StartsWith(AggregatePrefix, StringComparison.Ordinal)
            ? $"aggregate '{type[AggregatePrefix.Length..]}'"
        : $"shard region '{type}'";
}
