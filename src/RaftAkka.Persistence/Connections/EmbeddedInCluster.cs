using System.Collections;
using Akka.Actor;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Refuses calls to an embedded journal while the Akka cluster has other members. An actor that moved to
/// another member would recover from that member's journal, and find no events.
/// </summary>
internal sealed class EmbeddedInCluster
{
    /// <summary>The setting that confirms that each member is meant to have its own journal.</summary>
    public const string Setting = "local";

    private readonly string _refusal;
    private readonly Lazy<Func<ICollection>> _members;

    private EmbeddedInCluster(ActorSystem system, string plugin)
    {
        _members = new(() => MembersOf(system));
        _refusal = $"The journal {plugin} is embedded, but the Akka cluster has other members, which cannot "
            + "see its events. So it refuses all calls. To share the journal, call WithRaftCluster, or set "
            + "id and members, or client.seeds. If each member is meant to have a journal of its own, set "
            + $"the option IsLocal, or {plugin}.{Setting} = on.";
    }

    /// <summary>Why the journal must not be used now; null if it may be.</summary>
    public string? Refusal => _members.Value().Count > 1 ? _refusal : null;

    /// <summary>The guard of an embedded journal; null if it needs none.</summary>
    /// <exception cref="RaftConfigurationException">The setting is invalid.</exception>
    public static EmbeddedInCluster? Of(ActorSystem system, string plugin)
    {
        var mistakes = new List<string>();
        var section = new SettingReader(system.Settings.Config.GetValue(plugin), SettingKeys.Root, mistakes);
        var isLocal = section.Boolean(Setting, false);
        SettingRules.Require(GroupPlan.Owner(plugin), mistakes);
        return system.Settings.HasCluster && !isLocal ? new(system, plugin) : null;
    }

    // Reads Cluster.Get(system).State.Members by reflection, because this package does not reference
    // Akka.Cluster.
    private static Func<ICollection> MembersOf(ActorSystem system)
    {
        var type = Type.GetType("Akka.Cluster.Cluster, Akka.Cluster", throwOnError: true)!;
        var cluster = type.GetMethod("Get", [typeof(ActorSystem)])!.Invoke(null, [system]);
        var state = type.GetProperty("State")!;
        var members = state.PropertyType.GetProperty("Members")!;
        return () => (ICollection)members.GetValue(state.GetValue(cluster))!;
    }
}
