using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Coordination.Store;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Names the singletons and shard coordinators that cannot start here, because a member with other roles
/// holds their lease. Akka runs one for each role, but leaves the role out of the lease's name. Thread-safe.
/// </summary>
/// <param name="ownRoles">The roles of this node.</param>
/// <param name="rolesOf">
/// The roles of a lease's owner; null unless it is a member that is up. In a hand-over, it no longer is.
/// </param>
/// <param name="isWanted">Whether the actor that has asked for a lease still runs.</param>
/// <param name="log">Gets one warning for each conflict.</param>
internal sealed class LeaseConflicts(
    IReadOnlySet<string> ownRoles, Func<string, IReadOnlySet<string>?> rolesOf, Func<string, bool> isWanted,
    ILoggingAdapter log)
{
    private static readonly ProblemCode Conflict = new("lease-conflict");

    private readonly Dictionary<string, (string Holder, string Text)> _byLease = [];

    public static void Watch(Akka.Cluster.Cluster cluster, LeaseStore leases, ILoggingAdapter log)
    {
        var conflicts = new LeaseConflicts(
            cluster.SelfRoles, RolesOf, lease => HasManager(cluster.System, lease), log);
        leases.OnSingletonAttempt = conflicts.OnAttempt;
        NodeRuntime.Of(cluster.System).Health.Add(conflicts.Problems);

        IReadOnlySet<string>? RolesOf(string owner) => cluster.State.Members
            .FirstOrDefault(member => member.Status == MemberStatus.Up && member.Address.HostPort() == owner)
            ?.Roles;
    }

    /// <param name="lease">The lease that this node has asked for.</param>
    /// <param name="holder">Its owner; null if it is free.</param>
    public void OnAttempt(string lease, string? holder)
    {
        lock (_byLease)
        {
            _byLease.Remove(lease, out var reported);
            if (holder is null || rolesOf(holder) is not { } roles || roles.SetEquals(ownRoles)) return;

            var text =
                $"This instance, with the roles {Listed(ownRoles)}, cannot start the singleton or shard "
                + $"coordinator of the lease '{lease}': {holder}, with the roles {Listed(roles)}, holds it. "
                + "A lease's name has no role. If each role needs its own singleton or region, give them "
                + "different names.";
            _byLease[lease] = (holder, text);
            if (text != reported.Text) log.Warning(LogId.LeaseConflict, "{0}", text);
        }
    }

    public IEnumerable<Problem> Problems()
    {
        // A manager that has stopped, or that is leaving, makes no attempt that would end its conflict.
        lock (_byLease)
            return [.. _byLease.Where(one => isWanted(one.Key) && rolesOf(one.Value.Holder) is not null)
                .Select(one => Conflict.Degraded(one.Value.Text))];
    }

    // Akka names the lease after the path of the singleton's manager.
    internal static bool HasManager(ExtendedActorSystem system, string lease)
    {
        if (lease.Split('/') is not [_, _, _, var root, .. var names]) return false;

        var actor = root == "user" ? ActorTree.UserGuardianOf(system) : ActorTree.SystemGuardianOf(system);

        // A parent still lists a stopped child, until it has handled that stop.
        return names.Aggregate<string, IActorRef?>(actor, ActorTree.ChildOf) is { } manager
            && !ActorTree.HasStopped(manager);
    }

    private static string Listed(IEnumerable<string> roles) =>
        $"[{string.Join(", ", roles.Order(StringComparer.Ordinal))}]";
}
