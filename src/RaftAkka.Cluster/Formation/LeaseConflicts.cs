using Akka.Cluster;
using Akka.Event;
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
/// <param name="log">Gets one warning for each conflict.</param>
internal sealed class LeaseConflicts(
    IReadOnlySet<string> ownRoles, Func<string, IReadOnlySet<string>?> rolesOf, ILoggingAdapter log)
{
    private static readonly ProblemCode Conflict = new("lease-conflict");

    private readonly Dictionary<string, string> _byLease = [];

    public static void Watch(Akka.Cluster.Cluster cluster, LeaseStore leases, ILoggingAdapter log)
    {
        var conflicts = new LeaseConflicts(cluster.SelfRoles, RolesOf, log);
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

            var text = _byLease[lease] =
                $"This instance, with the roles {Listed(ownRoles)}, cannot start the singleton or shard "
                + $"coordinator of the lease '{lease}': {holder}, with the roles {Listed(roles)}, holds it. "
                + "A lease's name has no role. If each role needs its own singleton or region, give them "
                + "different names.";
            if (text != reported) log.Warning(LogId.LeaseConflict, "{0}", text);
        }
    }

    public IEnumerable<Problem> Problems()
    {
        lock (_byLease) return [.. _byLease.Values.Select(text => Conflict.Degraded(text))];
    }

    private static string Listed(IEnumerable<string> roles) =>
        $"[{string.Join(", ", roles.Order(StringComparer.Ordinal))}]";
}
